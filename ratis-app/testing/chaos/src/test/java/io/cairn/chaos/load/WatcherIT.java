package io.cairn.chaos.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.HistoryEntry.WatchOpened;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.testkit.Await;
import io.cairn.testkit.Loopback;
import io.cairn.testkit.Network;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests watchers against a peer that creates each watch and immediately drops it, but keeps connections open. */
class WatcherIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long HAPPENED = 7;
    private static final int STAYING = 1;
    private static final int MOVING = 2;

    @TempDir
    private Path directory;

    private final Recorder recorder = new Recorder();
    private final Network network = new Loopback(1);
    private ClusterUnderTest cluster;
    private Server forgetful;

    private static final class Forgetful extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    if (request.hasCreateRequest()) {
                        responses.onNext(WatchResponse.newBuilder()
                                .setWatchId(request.getCreateRequest().getWatchId())
                                .setCreated(true)
                                .build());
                    }
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }

    @BeforeEach
    void start() throws IOException {
        cluster = new ClusterUnderTest(directory, directory, network, List.of(), List.of(), null);
        forgetful = NettyServerBuilder.forAddress(new InetSocketAddress(
                        "127.0.0.1", network.addresses().get(0).clientPort()))
                .addService(new Forgetful())
                .build()
                .start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        forgetful.shutdownNow().awaitTermination();
        cluster.close();
    }

    private Watcher watcher(int number, int home) {
        List<PeerUnderTest> peers = cluster.peers();
        return new Watcher(number, new Watcher.Kind(home, false), () -> peers, new Random(number), recorder);
    }

    private Set<Long> streams(int watcher) {
        return recorder.history().all(WatchOpened.class).stream()
                .filter(opened -> opened.watcher() == watcher)
                .map(WatchOpened::stream)
                .collect(Collectors.toSet());
    }

    private boolean isOpen(int watcher) {
        Set<Long> own = streams(watcher);
        return recorder.history().all(WatchReceived.class).stream()
                .anyMatch(received -> own.contains(received.stream()));
    }

    @Test
    void shouldNotHideThatItsPeerDroppedTheWatch() {
        recorder.saw(HAPPENED);
        try (Watcher staying = watcher(STAYING, 0);
                Watcher moving = watcher(MOVING, -1)) {
            Await.until("it watches", TIMEOUT, () -> {
                staying.act();
                return isOpen(STAYING);
            });
            int opened = streams(STAYING).size();
            // Wait until the moving watcher abandons a silent stream. By then the pinned watcher, which started
            // earlier, has been idle for even longer.
            Await.until("the other has left a stream that was made", TIMEOUT, () -> {
                boolean before = isOpen(MOVING);
                int streams = streams(MOVING).size();
                moving.act();
                return before && streams(MOVING).size() > streams;
            });
            staying.act();
            staying.act();
            assertEquals(opened, streams(STAYING).size(), "left a stream, and went on where no one looks");
            assertFalse(staying.next() > HAPPENED, "advanced past events that it never received");
        }
    }
}
