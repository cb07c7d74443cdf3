import io.cairn.client.CairnClient;
import io.cairn.client.KeyValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Load.java ENDPOINTS STOP-FILE: writes and reads until the file exists. Any error, lost write or repeated write ends it. */
public final class Load {
    /** Fills a log segment in seconds, so that logs are purged and snapshots are needed. */
    private static final String PADDING = "x".repeat(16 << 10);

    public static void main(String[] args) throws InterruptedException {
        long writes = 0;
        try (CairnClient client = CairnClient.builder(List.of(args[0].split(",")))
                .requestTimeout(Duration.ofSeconds(60))
                .build()) {
            while (!Files.exists(Path.of(args[1]))) {
                long revision = client.kv().put("load", ++writes + PADDING).header().revision();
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
