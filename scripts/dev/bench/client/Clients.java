import io.cairn.client.CairnClient;
import java.nio.file.Path;
import java.util.List;

/** Connects Cairn's client with its default settings, and as root if BENCH_CERTIFICATES names a directory. */
final class Clients {
    private Clients() {}

    static CairnClient connect(String... endpoints) {
        String directory = System.getenv("BENCH_CERTIFICATES");
        return directory == null
                ? CairnClient.connect(endpoints)
                : CairnClient.builder(List.of(endpoints))
                        .trust(Path.of(directory, "ca.pem"))
                        .certificate(Path.of(directory, "client.pem"), Path.of(directory, "client.key"))
                        .build();
    }
}
