import io.nats.client.Connection;
import io.nats.client.IterableConsumer;
import io.nats.client.JetStream;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.StreamContext;
import io.nats.client.Subscription;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.OrderedConsumerConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * NATS' Java client with its default settings. Each stream has three replicas, and an entity is a subject. The argument
 * is the endpoints.
 */
final class NatsJobs implements JobLoad.Client {
    /** One acknowledgement covers all earlier records. It must come before the server's limit of 1,000 pending ones. */
    private static final int ACKNOWLEDGE_EVERY = 500;

    private final Connection connection;
    private final JetStream streams;
    private final Subscription replies;

    private NatsJobs(String endpoint) throws Exception {
        this.connection = Nats.connect(endpoint);
        for (String name : List.of(JobLoad.EVENTS, JobLoad.LARGE, JobLoad.ORDERS, JobLoad.ENTITIES)) {
            connection.jetStreamManagement().addStream(StreamConfiguration.builder()
                    .name(name).subjects(name + ".*").storageType(StorageType.File).replicas(3).allowDirect(true).build());
        }
        this.streams = connection.jetStream();
        this.replies = connection.subscribe(connection.createInbox());
    }

    public static void main(String[] args) throws Exception {
        JobLoad.serve(() -> new NatsJobs(args[0].split(",")[0]));
    }

    @Override
    public CompletableFuture<?> append(String stream, int entity, byte[] record) {
        return streams.publishAsync(stream + "." + entity, record);
    }

    @Override
    public void replay(String stream, int records) throws Exception {
        try (IterableConsumer reader = connection.getStreamContext(stream)
                .createOrderedConsumer(new OrderedConsumerConfiguration()).iterate()) {
            for (int read = 0; read < records; read++) {
                next(reader);
            }
        }
    }

    private static Message next(IterableConsumer reader) throws Exception {
        return Objects.requireNonNull(reader.nextMessage(JobLoad.TIMEOUT), "no record arrived");
    }

    @Override
    public long consume(boolean transforms, int records, long endNanos) throws Exception {
        if (transforms) {
            throw new UnsupportedOperationException("JetStream has no transactions");
        }
        StreamContext events = connection.getStreamContext(JobLoad.EVENTS);
        long handled = 0;
        try (IterableConsumer reader = events.createOrUpdateConsumer(
                ConsumerConfiguration.builder().durable("job").ackPolicy(AckPolicy.All).build()).iterate()) {
            for (boolean last = false; !last; ) {
                Message message = next(reader);
                last = ++handled == records || System.nanoTime() - endNanos >= 0;
                if (last) {
                    message.ackSync(JobLoad.TIMEOUT);
                } else if (handled % ACKNOWLEDGE_EVERY == 0) {
                    message.ack();
                }
            }
        }
        events.deleteConsumer("job");
        return handled;
    }

    /** Uses a batch of direct gets, which ends with a status message. Unlike Cairn's read, it is not linearizable. */
    @Override
    public long load(int entity) throws InterruptedException {
        String request = "{\"batch\":100,\"seq\":1,\"next_by_subj\":\"" + JobLoad.ORDERS + "." + entity + "\"}";
        connection.publish("$JS.API.DIRECT.GET." + JobLoad.ORDERS, replies.getSubject(), request.getBytes(StandardCharsets.UTF_8));
        long found = 0;
        while (!Objects.requireNonNull(replies.nextMessage(JobLoad.TIMEOUT), "no reply arrived").isStatusMessage()) {
            found++;
        }
        return found;
    }
}
