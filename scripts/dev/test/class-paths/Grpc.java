import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;

/** Starts a gRPC server and calls it, using the application's own version of gRPC. */
final class Grpc implements Host {
    @Override
    public void run(String endpoint) throws Exception {
        var server = NettyServerBuilder.forPort(0).addService(new HealthStatusManager().getHealthService()).build().start();
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
        var health = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
        Host.check("SERVING", health.getStatus().name());
        channel.shutdownNow();
        server.shutdownNow();
    }
}
