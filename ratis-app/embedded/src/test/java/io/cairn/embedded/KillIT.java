package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.embedded.examples.Counter;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class KillIT {
    private static final Bytes ONE = Bytes.utf8("1");

    private final transient AtomicInteger applied = new AtomicInteger();

    private Bytes count(Bytes command, Transaction transaction) {
        applied.incrementAndGet();
        return new Counter().apply(command, transaction);
    }

    @Test
    void shouldReplayTheEntriesSinceTheLastSnapshotAfterAKillButNoneAfterAStop() throws Exception {
        try (CairnCluster cluster = CairnCluster.builder()
                .setting("election-timeout", "200ms")
                .stateMachine(this::count)
                .start()) {
            submit(cluster, 5);
            cluster.client().snapshots().create(cluster.endpoints().get(0), Await.LONG);
            submit(cluster, 3);

            cluster.kill("n1");
            applied.set(0);
            cluster.start("n1");
            assertEquals(3, applied.get());
            assertEquals("9", Await.result(cluster.submit(ONE)).text());

            cluster.stop("n1");
            applied.set(0);
            cluster.start("n1");
            assertEquals(0, applied.get());
        }
    }

    private static void submit(CairnCluster cluster, int times) throws ExecutionException {
        for (int i = 0; i < times; i++) {
            Await.result(cluster.submit(ONE));
        }
    }
}
