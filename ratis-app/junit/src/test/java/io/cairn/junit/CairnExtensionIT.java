package io.cairn.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.common.Bytes;
import io.cairn.embedded.CairnCluster;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@CairnTest(peers = 3, settings = "max-txn-ops=1", stateMachine = CairnExtensionIT.Echo.class)
class CairnExtensionIT {
    private static CairnCluster first;

    static final class Echo implements StateMachine {
        private static final transient Set<Echo> USED = ConcurrentHashMap.newKeySet();

        @Override
        public Bytes apply(Bytes command, Transaction keys) {
            USED.add(this);
            return command;
        }
    }

    @BeforeAll
    static void share(CairnCluster cluster, CairnClient client) {
        first = cluster;
        client.kv().put("greeting", "hello");
    }

    @Test
    void shouldGiveTestsTheirCluster(CairnClient client, CairnCluster cluster) throws Exception {
        assertSame(first, cluster);
        assertEquals(List.of("n1", "n2", "n3"), cluster.running());
        String leader = cluster.leader();
        cluster.stop(leader);
        assertTrue(client.kv().get("greeting").isPresent());
        cluster.start(leader);
    }

    @Test
    void shouldStartPeersWithSettings(CairnClient client) {
        Txn two = Txn.when().then(Op.put("a", "1"), Op.put("b", "1"));
        assertThrows(CairnException.class, () -> client.kv().commit(two));
    }

    @Test
    void shouldGiveEachPeerItsOwnStateMachine(CairnCluster cluster) throws Exception {
        assertEquals("hello", Await.result(cluster.submit(Bytes.utf8("hello"))).text());
        Await.until("three instances have run", () -> Echo.USED.size() >= 3);
    }

    @Nested
    class Inside {
        @Test
        void shouldShareTheCluster(CairnCluster cluster) {
            assertSame(first, cluster);
        }
    }
}
