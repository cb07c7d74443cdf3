import io.cairn.client.CairnClient;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Follower;
import io.cairn.client.LogSource;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Cairn's client with its default settings. The argument is the endpoints. */
final class CairnJobs implements JobLoad.Client {
    private static final String CURSOR = "job";

    private final CairnClient client;

    private CairnJobs(String[] endpoints) {
        this.client = Clients.connect(endpoints);
    }

    public static void main(String[] args) throws Exception {
        JobLoad.serve(() -> new CairnJobs(args[0].split(",")));
    }

    private static String log(String stream, int entity) {
        return stream + "/" + entity;
    }

    @Override
    public CompletableFuture<?> append(String stream, int entity, byte[] record) {
        return client.log(log(stream, entity)).async().append(Bytes.unsafeWrap(record));
    }

    private LogSource source(String stream) {
        return stream.equals(JobLoad.ORDERS) ? client.logs(stream + "/") : client.log(log(stream, 0));
    }

    @Override
    public void replay(String stream, int records) throws InterruptedException {
        try (Follower follower = source(stream).follow(Start.OLDEST)) {
            for (int read = 0; read < records; read++) {
                follower.next();
            }
        }
    }

    @Override
    public void read(String stream, int records) {
        long read = source(stream).read(Start.OLDEST, records).mapToLong(record -> 1).sum();
        if (read != records) {
            throw new IllegalStateException("read " + read + " of " + records + " records");
        }
    }

    @Override
    public long consume(boolean transforms, int records, long endNanos) throws InterruptedException {
        LogSource events = source(JobLoad.EVENTS);
        CountDownLatch left = new CountDownLatch(records);
        CursorConsumer consumer = events.consume(CURSOR, record -> {
            left.countDown();
            return transforms ? List.of(Op.append("results", record.value())) : List.of();
        });
        left.await(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        consumer.close();
        long committed = records - events.cursors().get(0).lag();
        events.deleteCursor(CURSOR);
        return committed;
    }

    @Override
    public long load(int entity) {
        return client.log(log(JobLoad.ORDERS, entity)).read(Start.OLDEST).mapToLong(record -> 1).sum();
    }

    @Override
    public CompletableFuture<?> call(String job, int number, byte[] value) {
        Bytes key = Bytes.utf8("key/" + number);
        return switch (job) {
            case "put" -> client.kv().async().put(key, Bytes.unsafeWrap(value));
            case "get" -> client.kv().async().get(key);
            case "command" -> client.machine().async().submit(key);
            default -> client.machine().async().query(key);
        };
    }
}
