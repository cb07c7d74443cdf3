import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Cairn's client with its default settings. The argument is the endpoints. */
final class CairnLoad implements LogLoad.Client {
    private final CairnClient client;
    private final String[] endpoints;
    private final Map<Integer, Log> logs = new HashMap<>();
    private int followers;

    private CairnLoad(String[] endpoints) {
        this.client = Clients.connect(endpoints);
        this.endpoints = endpoints;
    }

    public static void main(String[] args) throws Exception {
        LogLoad.serve(() -> new CairnLoad(args[0].split(",")));
    }

    private Log log(int number) {
        return logs.computeIfAbsent(number, absent -> client.log("bench" + number));
    }

    @Override
    public CompletableFuture<?> append(int log, byte[] record) {
        return log(log).async().append(Bytes.unsafeWrap(record));
    }

    @Override
    public CompletableFuture<?> append(byte[] record, String tag) {
        return log(0).async().append(new io.cairn.common.NewRecord(Bytes.unsafeWrap(record), LogLoad.HEADERS, java.util.Set.of(tag)));
    }

    /** Connects subscribers to the peers round-robin. */
    @Override
    public LogLoad.Follower follow() {
        CairnClient reader = Clients.connect(endpoints[followers++ % endpoints.length]);
        var follower = reader.log("bench0").follow(Start.position(log(0).info().next()));
        return new LogLoad.Follower() {
            @Override
            public void next() throws Exception {
                follower.next();
            }

            @Override
            public void close() {
                reader.close();
            }
        };
    }

    @Override
    public long read(int log) {
        return log(log).read(Start.position(1)).mapToLong(record -> 1).sum();
    }
}
