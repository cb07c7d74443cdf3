import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Nats;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The load through NATS' Java client with its default settings, on a stream of three replicas. Arguments as for {@link CairnLoad}. */
final class NatsLoad extends LogLoad {
    private static final String STREAM = "bench";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final JetStream stream;
    private final String followerEndpoint;

    private NatsLoad(String writerEndpoint, String followerEndpoint) throws Exception {
        Connection connection = Nats.connect(writerEndpoint);
        connection.jetStreamManagement().addStream(StreamConfiguration.builder()
                .name(STREAM).subjects(STREAM).storageType(StorageType.File).replicas(3).build());
        connection.jetStreamManagement().purgeStream(STREAM);
        this.stream = connection.jetStream();
        this.followerEndpoint = followerEndpoint;
    }

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
        NatsLoad load = new NatsLoad(args[0], args[1]);
        load.start(args[2]);
        load.measure(Integer.parseInt(args[3]), Integer.parseInt(args[4]));
    }

    @Override
    void append(byte[] record) throws Exception {
        stream.publish(STREAM, record);
    }

    @Override
    CompletableFuture<?> appendAsync(byte[] record) {
        return stream.publishAsync(STREAM, record);
    }

    /** An ordered consumer, which like a follower of a log acknowledges nothing and stores no position. */
    @Override
    Callable<?> follow() throws Exception {
        PushSubscribeOptions options = PushSubscribeOptions.builder()
                .ordered(true)
                .configuration(ConsumerConfiguration.builder().deliverPolicy(DeliverPolicy.New).build())
                .build();
        JetStreamSubscription follower = Nats.connect(followerEndpoint).jetStream().subscribe(STREAM, options);
        return () -> Objects.requireNonNull(follower.nextMessage(TIMEOUT), "no record arrived");
    }
}
