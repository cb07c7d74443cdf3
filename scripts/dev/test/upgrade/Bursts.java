import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.Op;
import io.cairn.common.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends bursts that this build's client batches as far as the cluster version allows, and consumes their records, until
 * STOP-FILE exists: Bursts.java ENDPOINTS STOP-FILE. Fails on any error, lost write or duplicate write.
 */
public final class Bursts {
    private static final int NAMES = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    public static void main(String[] args) throws InterruptedException {
        long bursts = 0;
        try (CairnClient client = CairnClient.builder(List.of(args[0].split(",")))
                .requestTimeout(TIMEOUT)
                .build()) {
            client.logs("burst/")
                    .consume("gatherer", ConsumerOptions.DEFAULTS.shards(4), record -> List.of(Op.append("gathered", record.value())));
            while (!Files.exists(Path.of(args[1]))) {
                burst(client, ++bursts);
                Thread.sleep(200);
            }
            long last = client.log("burst/end").appendSequenced(List.of(Bytes.EMPTY), "").sequence();
            check(client.logs("burst/").awaitCursor("gatherer", last, TIMEOUT), "the consumer is stuck");
            check(client.log("gathered").info().next() - 1 == NAMES * bursts + 1, "a record was not copied once");
        }
        System.out.println(bursts + " bursts without an error");
    }

    private static void burst(CairnClient client, long number) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < NAMES; i++) {
            Bytes key = Bytes.utf8("burst/" + i);
            calls.add(client.log(key.text()).async().append(key)
                    .thenAccept(position -> check(position == number, key + " is at position " + position)));
            calls.add(client.kv().async().put(key, key)
                    .thenCompose(put -> client.kv().async().get(key))
                    .thenAccept(read -> check(read.orElseThrow().version() == number, key + " has a wrong version")));
        }
        calls.forEach(CompletableFuture::join);
    }

    private static void check(boolean holds, String violation) {
        if (!holds) {
            throw new IllegalStateException(violation);
        }
    }
}
