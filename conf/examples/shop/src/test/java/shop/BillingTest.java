package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Start;
import io.cairn.common.Codec;
import io.cairn.embedded.CairnCluster;
import io.cairn.junit.CairnTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the state machine and the consumer on three peers inside this JVM. */
@CairnTest(peers = 3, stateMachine = Shop.class)
class BillingTest {
    @Test
    void shouldBillEachOrderOnceAlthoughTheLeaderDies(CairnClient client, CairnCluster cluster) throws Exception {
        try (CursorConsumer _ = Billing.start(client)) {
            client.machine().submit(new Shop.Restock("tea", 3));
            client.machine().submit(new Shop.Order("ana", "tea", 2));
            cluster.kill(cluster.leader());
            var last = client.machine().submitSequenced(new Shop.Order("bo", "tea", 1), "");

            assertTrue(client.log(Shop.ORDERS).awaitCursor(Billing.CURSOR, last.sequence(), Duration.ofMinutes(1)));
        }
        assertEquals(
                List.of("ana owes for 2 tea", "bo owes for 1 tea"),
                client.log(Billing.INVOICES).typed(Codec.STRING).read(Start.OLDEST).toList());
    }
}
