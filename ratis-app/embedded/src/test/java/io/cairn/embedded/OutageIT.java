package io.cairn.embedded;

import static io.cairn.embedded.FaultsIT.patient;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.KeyRange;
import io.cairn.client.WatchOptions;
import io.cairn.client.Watches.WatchEvents;
import io.cairn.client.Watches.WatchListener;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;

/** Client behavior during and after a cluster outage. */
@Tag("slow")
class OutageIT {
    /** Without a session, a write is retried only if the peer reports that it never forwarded it. */
    @Test
    void shouldWriteAgainWhatFoundNoLeader() throws Exception {
        List<String> outcomes = new CopyOnWriteArrayList<>();
        try (CairnCluster cluster = CairnCluster.start(3);
                CairnClient client = patient(cluster.peer("n1").endpoints())
                        .exactlyOnce(false)
                        .observer((method, outcome, took) -> outcomes.add(method + " " + outcome))
                        .build()) {
            cluster.isolate("n1");
            Await.until(
                    "it misses the leader",
                    () -> client.status().etcd(client.endpoints().get(0)).leader() == 0);
            var put = client.kv().async().put("k", "v");
            Await.until("it gives up", () -> outcomes.contains("KV/Put DEADLINE_EXCEEDED"));
            cluster.heal("n1");
            put.get(Await.LONG.toSeconds(), TimeUnit.SECONDS);
            assertEquals(1, client.kv().get("k").orElseThrow().version());
        }
    }

    /** If a blocked call pinned its carrier thread, the thread that ends the pause would never run. */
    @Test
    @EnabledForJreRange(min = JRE.JAVA_21)
    void shouldLetVirtualThreadsWait() throws Exception {
        int writers = 500;
        ExecutorService threads = (ExecutorService)
                Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
        try (CairnCluster cluster = CairnCluster.start(1);
                CairnClient client = patient(cluster.endpoints()).build()) {
            client.kv().get("k");
            cluster.pause("n1");
            Callable<Object> put = () -> client.kv().put("k", "v");
            List<Future<Object>> puts = Collections.nCopies(writers, put).stream()
                    .map(threads::submit)
                    .toList();
            threads.submit(() -> cluster.heal("n1")).get(Await.LONG.toSeconds(), TimeUnit.SECONDS);
            for (Future<Object> each : puts) {
                each.get(Await.LONG.toSeconds(), TimeUnit.SECONDS);
            }
            assertEquals(writers, client.kv().get("k").orElseThrow().version());
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void shouldRecoverAfterAMinuteWithoutServers() throws Exception {
        Values seen = new Values(new CopyOnWriteArrayList<>());
        try (CairnCluster cluster = CairnCluster.start(1);
                CairnClient client = CairnClient.builder(cluster.endpoints()).build()) {
            long first = client.kv().put("k", "before").header().revision();
            client.watches().start(KeyRange.key("k"), WatchOptions.DEFAULTS.fromRevision(first), seen);
            Await.passes(() -> assertEquals(List.of("before"), seen.all()));

            cluster.kill("n1");
            assertThrows(CairnException.class, () -> client.kv().get("k"));
            long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
            while (System.nanoTime() - end < 0) {
                assertEquals(
                        Applied.NO,
                        assertThrows(CairnException.class, () -> client.kv().put("k", "lost"))
                                .applied());
            }

            cluster.start("n1");
            client.kv().put("k", "after");
            Await.passes(() -> assertEquals(List.of("before", "after"), seen.all()));
        }
    }

    private record Values(List<String> all) implements WatchListener {
        @Override
        public void events(WatchEvents events) {
            events.events().forEach(event -> all.add(event.kv().value().text()));
        }

        @Override
        public void ended(CairnException why) {
            all.add("ended: " + why);
        }
    }
}
