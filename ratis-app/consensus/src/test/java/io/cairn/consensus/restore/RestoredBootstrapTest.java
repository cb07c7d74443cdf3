package io.cairn.consensus.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.HostPort;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.bootstrap.MemberDiscovery;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity.Phase;
import io.cairn.consensus.peer.HelloClient;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredBootstrapTest {
    private static final HostPort ADDRESS = new HostPort("127.0.0.1", 2380);

    @TempDir
    Path path;

    @Test
    void shouldCloseAfterItsTimeoutWhenTheBootstrapStalls() throws Exception {
        restoreSingleMember();
        CountDownLatch stalled = new CountDownLatch(1);
        CountDownLatch resume = new CountDownLatch(1);
        try (DataDirectory directory = DataDirectory.open(path, "n1", "token")) {
            RestoredBootstrap initialCluster = new RestoredBootstrap(
                    directory,
                    SnapshotStore.open(directory.snapshots(), 2),
                    snapshot -> {
                        stalled.countDown();
                        Await.latch(resume);
                    },
                    Clock.SYSTEM);
            PeerCalls unused = new PeerCalls(
                    (address, request, timeout, quick) -> new CompletableFuture<>(), 1, () -> 0, id -> null);
            HelloClient hello = directory.identity().helloClient(unused, ADDRESS);
            FutureTask<Boolean> run = new FutureTask<>(() -> {
                initialCluster.run(hello.self(), new MemberDiscovery(hello, Clock.SYSTEM), reason -> {});
                return true;
            });
            new Thread(run).start();
            try {
                Await.latch(stalled);
                assertTimeoutPreemptively(Duration.ofSeconds(20), () -> initialCluster.close(Duration.ofMillis(1)));
            } finally {
                resume.countDown();
                assertTrue(Await.result(run));
            }
            assertEquals(Phase.RESTORED, directory.identity().phase());
        }
    }

    private void restoreSingleMember() throws Exception {
        try (RestoreTarget target = RestoreTarget.open(path)) {
            RestoredData.Contents contents;
            try (Store store = Store.open(target.store(), StoreOptions.DEFAULTS);
                    View view = store.view()) {
                contents = new RestoredData.Contents(0, view.lastEntry().index(), view.revision(), view.stateHash());
            }
            var options = new RestoredData.Options(
                    new TreeMap<>(Map.of("n1", ADDRESS.hostPort())), OptionalLong.of(0), false);
            RestoredData data = new RestoredData(contents, options, 0);
            target.describe(data, List.of());
            target.finish("n1", "token", data);
            target.keep();
        }
    }
}
