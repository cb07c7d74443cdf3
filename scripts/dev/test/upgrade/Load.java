import io.cairn.client.CairnClient;
import io.cairn.client.KeyValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Writes and reads until STOP-FILE exists: Load.java ENDPOINTS STOP-FILE. Fails on any error, lost write or duplicate
 * write.
 */
public final class Load {
    /** This exceeds one segment, so that the Raft log can be purged and a wiped peer needs a snapshot. */
    private static final int FILLER_MEGABYTES = 12;

    public static void main(String[] args) throws InterruptedException {
        long writes = 0;
        try (CairnClient client = CairnClient.builder(List.of(args[0].split(",")))
                .requestTimeout(Duration.ofSeconds(60))
                .build()) {
            for (int i = 0; i < FILLER_MEGABYTES; i++) {
                client.kv().put("filler", "x".repeat(1 << 20));
            }
            System.out.println("filled the log");
            while (!Files.exists(Path.of(args[1]))) {
                long revision = client.kv().put("load", Long.toString(++writes)).header().revision();
                KeyValue read = client.kv().get("load").orElseThrow();
                if (read.version() != writes || read.modRevision() != revision) {
                    throw new IllegalStateException("after " + writes + " writes, the key has version " + read.version());
                }
                Thread.sleep(10);
            }
        }
        System.out.println(writes + " writes and reads without an error");
    }
}
