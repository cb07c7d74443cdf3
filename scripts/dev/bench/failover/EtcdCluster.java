import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Cairn or etcd, through the JSON API that both serve. */
record EtcdCluster(List<String> endpoints) implements FailoverProbe.Cluster {
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Each pending request needs a connection, so this timeout limits their number. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final String KEY = "{\"key\": \"cHJvYmU=\"}";

    @Override
    public int leader() {
        // A server that answers a linearizable read has caught up.
        endpoints.forEach(endpoint -> call(endpoint, "kv/range", KEY).join());
        return endpoints.indexOf(endpoints.stream().filter(EtcdCluster::leads).findAny().orElseThrow());
    }

    private static boolean leads(String endpoint) {
        String status = call(endpoint, "maintenance/status", "{}").join();
        return field(status, "leader").equals(field(status, "member_id"));
    }

    private static String field(String json, String name) {
        return Pattern.compile('"' + name + "\": *\"(\\d+)\"").matcher(json).results().findFirst().orElseThrow().group(1);
    }

    @Override
    public Callable<CompletableFuture<?>> connect(List<String> followers) {
        return () -> call(followers.get(0), "kv/put", KEY);
    }

    private static CompletableFuture<String> call(String endpoint, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + endpoint + "/v3/" + path))
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(response -> {
            if (response.statusCode() != 200) {
                throw new IllegalStateException(response.body());
            }
            return response.body();
        });
    }
}
