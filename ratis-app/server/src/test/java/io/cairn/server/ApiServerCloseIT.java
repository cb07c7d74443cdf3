package io.cairn.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cairn.common.CloseStack;
import io.cairn.common.HostPort;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.StartupTimer;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.node.Application;
import io.cairn.consensus.node.RaftNode;
import io.cairn.consensus.transport.EventLoops;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.server.integrity.IndependentMajority;
import io.cairn.server.machine.ConfiguredMachine;
import io.cairn.server.machine.MachineHost;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Closing an {@link ApiServer} at any stage of startup releases its ports and threads while the Raft log is still open.
 */
class ApiServerCloseIT {
    private static final Pattern ETCD_THREADS = Pattern.compile(
            "watch-pump|lease.*|lessor|quota|garbage-collector|auto-compactor|cairn-(http|gateway|read|reply|overview).*");

    @TempDir
    Path directory;

    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final CloseStack resources = new CloseStack();
    private final FailStop failStop = (what, cause) -> {};
    private PeerConfig config;
    private RaftNode node;

    @AfterEach
    void closeLog() {
        resources.close();
    }

    private ApiServer open(String... moreFlags) throws Exception {
        List<String> flags = new ArrayList<>(List.of(
                "--name=n1", "--data-dir=" + directory, "--election-timeout=200ms", "--auto-compaction-retention=1h"));
        for (String port : List.of("client", "peer", "metrics")) {
            flags.add("--listen-" + port + "-urls=http://127.0.0.1:" + Ports.free());
        }
        flags.addAll(List.of(moreFlags));
        config = PeerConfigReader.read(flags.toArray(String[]::new), Map.of(), warning -> {});
        DataDirectory data = resources.push(
                DataDirectory.open(directory, "n1", config.consensus().cluster().token()));
        EventLoops loops = resources.push(new EventLoops());
        MetricRegistry metrics = new MetricRegistry();
        LiveStore store = new LiveStore(config.consensus().memory());
        node = resources.push(RaftNode.open(
                config.consensus(),
                new RaftNode.Host(
                        new StartupTimer(null, Clock.SYSTEM),
                        data,
                        store,
                        loops,
                        resources.push(PortCredentials.open(config)).peerTls(),
                        metrics,
                        () -> null,
                        failStop)));
        ReplicatedStore replicated = new ReplicatedStore(node, node.network(), store.get());
        return ApiServer.open(
                replicated,
                config.api(),
                new ApiServer.Host(
                        config.consensus(),
                        resources.push(new MachineHost(
                                new MachineHost.Options("n1", directory, 1, false, false),
                                new ConfiguredMachine(null, null),
                                replicated,
                                node.features(),
                                failStop,
                                metrics)),
                        new IndependentMajority(node.copySources(), node.network()),
                        loops,
                        null,
                        config.tlsProtocols(),
                        metrics,
                        failStop));
    }

    private void start(ApiServer api) throws Exception {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        node.start(new Application() {
            @Override
            public void joined() {
                api.start();
            }

            @Override
            public boolean exceedsQuota() {
                return false;
            }

            @Override
            public boolean awaitsOperator() {
                return false;
            }

            @Override
            public List<String> serve(boolean caughtUp) {
                started.complete(caughtUp);
                return List.of();
            }
        });
        assertTrue(Await.result(started));
    }

    private HostPort clientPort() {
        return config.api().clients().listen().get(0);
    }

    private static ServerSocket bind(HostPort address) throws IOException {
        return new ServerSocket(address.port(), 1, InetAddress.getByName(address.host()));
    }

    private void assertReleased() throws IOException {
        bind(clientPort()).close();
        bind(config.api().http().listen().get(0)).close();
        // Wait for less than the pools' idle timeout, after which even the threads of a leaked pool would exit.
        Await.until(
                () -> "these end: " + threads(),
                Duration.ofSeconds(8),
                () -> threads().isEmpty());
    }

    private List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !earlierThreads.contains(thread))
                .map(Thread::getName)
                .filter(ETCD_THREADS.asMatchPredicate())
                .toList();
    }

    @Test
    void shouldReleaseEverythingWhenClosedWithoutStop() throws Exception {
        try (ApiServer api = open()) {
            start(api);
            api.serve();
            try (InputStream page =
                    URI.create(clientPort().url() + "/cluster").toURL().openStream()) {
                assertEquals('{', page.read());
            }
            assertTrue(threads().containsAll(List.of("cairn-overview")), threads()::toString);
        }
        assertReleased();
    }

    @Test
    void shouldReleaseEverythingWhenOpeningFails() throws Exception {
        IOException failure = assertThrows(
                IOException.class,
                () -> open("--auth-token=jwt,sign-method=HS256,priv-key=" + directory.resolve("absent")));
        assertTrue(failure.getMessage().contains("absent"), failure::getMessage);
        assertReleased();
    }

    @Test
    void shouldReleaseEverythingWhenStoppedAfterTheClientPortWasTaken() throws Exception {
        try (ApiServer api = open()) {
            start(api);
            ServerSocket taken = bind(clientPort());
            try (taken) {
                assertThrows(IOException.class, api::serve);
            }
            api.stop(Duration.ofSeconds(5));
        }
        assertReleased();
    }
}
