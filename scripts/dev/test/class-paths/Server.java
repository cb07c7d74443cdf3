import io.cairn.embedded.CairnCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Runs a peer, writes its endpoint to one file, and exits when a second file appears: Server ENDPOINT_FILE STOP_FILE
 */
final class Server {
    public static void main(String[] args) throws Exception {
        try (CairnCluster cluster = CairnCluster.builder().stateMachine(new Register()).start()) {
            // Write enough to purge the start of the Raft log, so that a joining peer needs a snapshot.
            for (int i = 0; i < 40; i++) {
                cluster.client().kv().put("large/" + i, "x".repeat(1 << 20));
            }
            cluster.client().snapshots().create(cluster.endpoints().get(0), Duration.ofMinutes(1));
            Files.writeString(Path.of(args[0]), cluster.endpoints().get(0));
            while (Files.notExists(Path.of(args[1]))) {
                Thread.sleep(100);
            }
        }
    }
}
