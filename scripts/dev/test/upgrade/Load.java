import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.KeyValue;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Writes, reads and consumes until STOP-FILE exists: Load.java ENDPOINTS STOP-FILE. Fails on any error, lost write or
 * duplicate write.
 */
public final class Load {
    /** This exceeds one segment, so that the Raft log can be purged and a wiped peer needs a snapshot. */
    private static final int FILLER_MEGABYTES = 12;

    private static final int BULK_RECORDS = 8;

    private static Bytes incompressible() {
        byte[] record = new byte[1 << 20];
        new Random(0).nextBytes(record);
        return Bytes.unsafeWrap(record);
    }

    public static void main(String[] args) throws InterruptedException {
        long writes = 0;
        try (CairnClient client = CairnClient.builder(List.of(args[0].split(",")))
                .requestTimeout(Duration.ofSeconds(60))
                .build()) {
            for (int i = 0; i < FILLER_MEGABYTES; i++) {
                client.kv().put("filler", "x".repeat(1 << 20));
            }
            Bytes bulk = incompressible();
            for (int i = 0; i < BULK_RECORDS; i++) {
                client.log("bulk").append(bulk);
            }
            client.log("events").consume("copier", event -> List.of(Op.append("copies", event.value())));
            // The client of this build shares this cursor; see Bursts.java.
            client.logs("burst/")
                    .consume("gatherer", ConsumerOptions.DEFAULTS.shards(4), record -> List.of(Op.append("gathered", record.value())));
            System.out.println("filled the log");
            long last = 0;
            while (!Files.exists(Path.of(args[1]))) {
                long revision = client.kv().put("load", Long.toString(++writes)).header().revision();
                KeyValue read = client.kv().get("load").orElseThrow();
                if (read.version() != writes || read.modRevision() != revision) {
                    throw new IllegalStateException("after " + writes + " writes, the key has version " + read.version());
                }
                last = client.log("events").appendSequenced(List.of(Bytes.utf8("" + writes)), "").sequence();
                Thread.sleep(10);
            }
            if (!client.log("events").awaitCursor("copier", last, Duration.ofSeconds(60))
                    || client.log("copies").info().next() - 1 != writes) {
                throw new IllegalStateException("the consumer has not copied each event once");
            }
            if (client.log("bulk").read(Start.OLDEST).filter(record -> record.value().equals(bulk)).count() != BULK_RECORDS) {
                throw new IllegalStateException("the large records have changed");
            }
        }
        System.out.println(writes + " writes and reads without an error");
    }
}
