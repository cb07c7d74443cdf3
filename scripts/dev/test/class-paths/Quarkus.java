import io.vertx.core.Vertx;
import java.net.URI;

/** Uses the gRPC and the Vert.x that Quarkus' BOM selects. It does not build a Quarkus application. */
final class Quarkus implements Host {
    @Override
    public void run(String endpoint) throws Exception {
        new Grpc().run(endpoint);
        Vertx vertx = Vertx.vertx();
        var listening = vertx.createHttpServer().requestHandler(request -> request.response().end("hello")).listen(0);
        int port = listening.toCompletionStage().toCompletableFuture().get().actualPort();
        try (var in = URI.create("http://127.0.0.1:" + port).toURL().openStream()) {
            Host.check("hello", new String(in.readAllBytes()));
        }
        vertx.close();
    }
}
