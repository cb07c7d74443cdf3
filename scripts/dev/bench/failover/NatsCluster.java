import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.Nats;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.Replica;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** One JetStream stream with three replicas, on the servers s4, s5 and s6. */
record NatsCluster(List<String> endpoints) implements FailoverProbe.Cluster {
    private static final String STREAM = "probe";

    @Override
    public int leader() throws Exception {
        try (Connection connection = Nats.connect(endpoints.get(0))) {
            StreamConfiguration configuration = StreamConfiguration.builder()
                    .name(STREAM).subjects(STREAM).storageType(StorageType.File).replicas(endpoints.size()).build();
            if (connection.jetStreamManagement().getStreamNames().isEmpty()) {
                connection.jetStreamManagement().addStream(configuration);
            }
            ClusterInfo cluster = connection.jetStreamManagement().getStreamInfo(STREAM).getClusterInfo();
            if (!cluster.getReplicas().stream().allMatch(Replica::isCurrent)) {
                throw new IllegalStateException("not in sync: " + cluster);
            }
            return cluster.getLeader().charAt(1) - '4';
        }
    }

    @Override
    public Callable<CompletableFuture<?>> connect(List<String> followers) throws Exception {
        JetStream stream = Nats.connect(followers.get(0)).jetStream();
        return () -> stream.publishAsync(STREAM, new byte[0]);
    }
}
