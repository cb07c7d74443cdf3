import com.codahale.metrics.Timer;
import io.cairn.client.CairnClient;
import io.cairn.embedded.CairnCluster;
import io.cairn.embedded.CairnPeer;
import io.cairn.shaded.io.netty.channel.epoll.Epoll;
import io.cairn.shaded.io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs peers alongside the application's libraries, and uses each library that peers need: EmbeddedProbe HOST DATA */
final class EmbeddedProbe {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    public static void main(String[] args) {
        Host.exitAfter(() -> {
            continueWith(Path.of(args[1]));
            try (CairnCluster cluster = CairnCluster.builder().peers(3).stateMachine(new Register()).start()) {
                ClientProbe.use(cluster.client());
                Host.named(args[0]).run(cluster.endpoints().get(0));
                readAsJson(cluster.endpoints().get(0));
                replaceLeader(cluster);
                ClientProbe.useMachine(cluster.client());
            }
            logInOverTls();
            // Check explicitly, because peers would fall back to slower code without their native libraries.
            Epoll.ensureAvailability();
            OpenSsl.ensureAvailability();
        });
    }

    /** Reads and rewrites the previous application's data files, as if they were a snapshot from one of its peers. */
    private static void continueWith(Path data) throws Exception {
        Path runs = data.resolveSibling("runs");
        String before = Files.exists(runs) ? Files.readString(runs) : "";
        try (CairnCluster cluster = CairnCluster.builder().peers(1).dataDirectory(data).start()) {
            CairnClient client = cluster.client();
            String endpoint = cluster.endpoints().get(0);
            Host.check(before, client.kv().get("runs").map(kv -> kv.value().text()).orElse(""));
            client.kv().put("runs", before + "x");
            Files.writeString(runs, before + "x");
            client.snapshots().create(endpoint, TIMEOUT);
            client.maintenance().defragment(endpoint, TIMEOUT);
        }
    }

    private static void readAsJson(String endpoint) throws Exception {
        HttpRequest range = HttpRequest.newBuilder(URI.create("http://" + endpoint + "/v3/kv/range"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"a2V5\"}"))
                .build();
        String body = HttpClient.newHttpClient().send(range, HttpResponse.BodyHandlers.ofString()).body();
        Host.check(true, body.contains("\"count\":\"1\""));
    }

    private static void replaceLeader(CairnCluster cluster) throws Exception {
        String leader = cluster.leader();
        cluster.stop(leader);
        cluster.wipe(leader);
        ClientProbe.use(cluster.client());
        cluster.start(leader);
        ClientProbe.use(cluster.client());
        Timer fsyncs = cluster.peer(leader).metrics().getTimers().get("cairn." + leader + ".etcd_disk_wal_fsync_duration");
        Host.check(true, fsyncs.getSnapshot().getMax() > 0);
    }

    private static void logInOverTls() throws Exception {
        String url = "https://127.0.0.1:" + freePort();
        String peerUrl = "http://127.0.0.1:" + freePort();
        try (CairnPeer peer = CairnPeer.builder("n1", Files.createTempDirectory("tls"))
                .setting("listen-client-urls", url)
                .setting("listen-peer-urls", peerUrl)
                .setting("initial-cluster", "n1=" + peerUrl)
                .setting("listen-metrics-urls", "http://127.0.0.1:" + freePort())
                .setting("auto-tls", "true")
                .start()) {
            peer.awaitReady(TIMEOUT);
            CairnClient.Builder clients = CairnClient.builder(List.of(url)).insecureSkipVerify().connectTimeout(TIMEOUT);
            try (CairnClient anonymous = clients.build()) {
                anonymous.auth().addUser("root", "password");
                anonymous.auth().grantRole("root", "root");
                anonymous.auth().enable();
            }
            try (CairnClient root = clients.user("root", "password").build()) {
                ClientProbe.use(root);
            }
        }
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
