import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.common.Bytes;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The load through Cairn's client with its default settings. Arguments: the writer's endpoint, the follower's, the
 * workload (threads, window, follow or put), seconds of warm-up and seconds of measurement.
 */
final class CairnLoad extends LogLoad {
    private static final String LOG = "bench";
    private static final int KEYS = 10_000;

    private final CairnClient client;
    private final Log log;
    private final String followerEndpoint;

    private CairnLoad(String writerEndpoint, String followerEndpoint) {
        this.client = CairnClient.connect(writerEndpoint);
        this.log = client.log(LOG);
        this.followerEndpoint = followerEndpoint;
        log.trim(log.info().next());
    }

    public static void main(String[] args) throws Exception {
        CairnLoad load = new CairnLoad(args[0], args[1]);
        load.start(args[2]);
        load.measure(Integer.parseInt(args[3]), Integer.parseInt(args[4]));
    }

    @Override
    void start(String workload) throws Exception {
        if (workload.equals("put")) {
            repeat(() -> timed(this::put));
        } else {
            super.start(workload);
        }
    }

    private void put() {
        client.kv().put(Bytes.utf8("bench/" + ThreadLocalRandom.current().nextInt(KEYS)), Bytes.unsafeWrap(record()));
    }

    @Override
    void append(byte[] record) {
        log.append(Bytes.unsafeWrap(record));
    }

    @Override
    CompletableFuture<?> appendAsync(byte[] record) {
        return log.async().append(Bytes.unsafeWrap(record));
    }

    @Override
    Callable<?> follow() {
        return CairnClient.connect(followerEndpoint).log(LOG).follow(Start.position(log.info().next()))::next;
    }
}
