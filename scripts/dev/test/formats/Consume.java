import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Appends to logs and consumes them. It exits without closing the consumer, so that the cursor stays claimed. */
public final class Consume {
    public static void main(String[] args) throws InterruptedException {
        CairnClient client = CairnClient.connect("127.0.0.1:2379");
        CompletableFuture.allOf(IntStream.range(0, 40)
                        .mapToObj(job -> client.log("job/" + job % 8).async().append(Bytes.utf8("job " + job)))
                        .toArray(CompletableFuture[]::new))
                .join();
        long last = client.log("job/0").appendSequenced(List.of(Bytes.utf8("last")), "last-job").sequence();
        ConsumerOptions options = ConsumerOptions.DEFAULTS
                .shards(4)
                .maxAttempts(1)
                .deadLetterLog("failed-jobs")
                .takeoverTimeout(Duration.ofMinutes(10));
        client.logs("job/").consume("workers", options, record -> {
            if (record.value().text().equals("job 7")) {
                throw new IllegalStateException("this job always fails");
            }
            return List.of();
        });
        boolean done = client.logs("job/").awaitCursor("workers", last, Duration.ofMinutes(1));
        Runtime.getRuntime().halt(done ? 0 : 1);
    }
}
