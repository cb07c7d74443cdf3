package io.cairn.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.KeyValue;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.concurrency.ElectionListener;
import io.cairn.client.concurrency.LeaderCandidate;
import io.cairn.client.concurrency.LeaderElections;
import io.cairn.client.concurrency.LeaderListener;
import io.cairn.client.concurrency.LeaderObserver;
import io.cairn.client.concurrency.Leadership;
import io.cairn.embedded.CairnCluster;
import io.cairn.testkit.Await;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Client elections on a cluster that loses its Raft leader. */
@CairnTest(peers = 3)
@Tag("slow")
class ElectionsIT {
    private static final long TIMEOUT_SECONDS = 120;

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

    private class Scheduler implements ElectionListener {
        private final String name;

        private Scheduler(String name) {
            this.name = name;
        }

        @Override
        public void elected(Leadership leadership) {
            events.add("+" + name + " " + leadership.isLeader());
        }

        @Override
        public void deposed(Leadership leadership) {
            events.add("-" + name + " " + leadership.isLeader());
        }

        @Override
        public void ended(CairnException why) {
            events.add(name + " ended " + why.kind());
        }
    }

    private final class Onlooker implements LeaderListener {
        @Override
        public void changed(GetResult leader) {
            seen.add(leader.first().map(KeyValue::value).map(Object::toString).orElse("nobody"));
        }

        @Override
        public void ended(CairnException why) {
            seen.add("ended " + why.kind());
        }
    }

    private static String next(BlockingQueue<String> queue) throws InterruptedException {
        String next = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertNotNull(next, "nothing came");
        return next;
    }

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("cairn-candidate-") || name.startsWith("cairn-observer-"))
                .toList();
    }

    @Test
    void shouldHaveOneLeaderAfterTheOther(CairnClient client, CairnCluster cluster) throws Exception {
        LeaderObserver observer = LeaderElections.of(client).observe("team", new Onlooker());
        assertEquals("nobody", next(seen));
        LeaderCandidate one = LeaderElections.of(client).run("team", "one", new Scheduler("one"));
        assertEquals("+one true", next(events));
        assertEquals("one", next(seen));
        LeaderCandidate two = LeaderElections.of(client).run("team", "two", new Scheduler("two"));
        Await.until("both are candidates", () -> client.kv().getAll("team/").size() >= 2);
        String peer = cluster.leader();
        cluster.stop(peer);
        Leadership term = one.leadership().orElseThrow();
        term.proclaim("one, still");
        assertEquals("one, still", next(seen));
        cluster.start(peer);

        term.close();
        assertEquals("-one false", next(events), "it resigned by itself");
        assertEquals("+two true", next(events));
        assertEquals("two", next(seen));
        assertEquals(
                Kind.FAILED_PRECONDITION,
                assertThrows(CairnException.class, () -> term.proclaim("?")).kind());

        two.close();
        assertEquals("-two true", next(events), "stops before it lets others lead");
        assertEquals("+one true", next(events), "and the first one's turn comes again");
        one.close();
        assertEquals("-one true", next(events));
        assertFalse(one.isLeader());
        assertTrue(LeaderElections.of(client).leader("team").first().isEmpty());
        observer.close();
        assertEquals(List.of(), threads());
    }

    /** Part of the leader's work may already be running when the callback fails. */
    @Test
    void shouldDeposeALeaderWhoseListenerThrows(CairnClient client) throws Exception {
        LeaderCandidate candidate = LeaderElections.of(client).run("failing", "one", new Scheduler("one") {
            @Override
            public void elected(Leadership leadership) {
                super.elected(leadership);
                throw new IllegalStateException("cannot begin");
            }
        });
        assertEquals("+one true", next(events));
        assertEquals("-one true", next(events));
        candidate.close();
        assertTrue(LeaderElections.of(client).leader("failing").first().isEmpty(), "it has resigned");
    }

    @Test
    void shouldReportThatItsClientWasClosed(CairnCluster cluster) throws Exception {
        CairnClient own = CairnClient.connect(cluster.endpoints().toArray(String[]::new));
        LeaderCandidate candidate = LeaderElections.of(own).run("closed", "one", new Scheduler("one"));
        assertEquals("+one true", next(events));
        LeaderObserver observer = LeaderElections.of(own).observe("closed", new Onlooker());
        assertEquals("one", next(seen));
        own.close();
        assertEquals("-one false", next(events));
        assertEquals("one ended CANCELLED", next(events));
        assertEquals("ended CANCELLED", next(seen));
        candidate.close();
        observer.close();
        assertEquals(List.of(), threads());
    }
}
