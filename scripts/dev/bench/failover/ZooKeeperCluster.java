import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/** A ZooKeeper ensemble. Followers close their client connections during an election, so the client must reconnect. */
record ZooKeeperCluster(List<String> endpoints) implements FailoverProbe.Cluster {
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;

    @Override
    public int leader() throws IOException {
        List<String> roles = new ArrayList<>();
        for (String endpoint : endpoints) {
            roles.add(role(endpoint));
        }
        if (!roles.contains("leader")) {
            throw new IllegalStateException("there is no leader");
        }
        return roles.indexOf("leader");
    }

    private static String role(String endpoint) throws IOException {
        String[] address = endpoint.split(":");
        try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            socket.setSoTimeout(SESSION_TIMEOUT_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.UTF_8));
            String report = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return report.lines().filter(line -> line.startsWith("Mode: ")).findAny().orElseThrow().split(" ")[1];
        }
    }

    @Override
    public Callable<CompletableFuture<?>> connect(List<String> followers) throws IOException {
        ZooKeeper client = new ZooKeeper(String.join(",", followers), SESSION_TIMEOUT_MILLIS, event -> {});
        return () -> {
            CompletableFuture<Void> acknowledged = new CompletableFuture<>();
            client.setData("/", new byte[0], -1, (code, path, context, stat) -> {
                if (code == Code.OK.intValue()) {
                    acknowledged.complete(null);
                }
            }, null);
            return acknowledged;
        };
    }
}
