package io.cairn.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.KeyValue;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.Locks;
import io.cairn.embedded.CairnCluster;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Client locks on a cluster that loses peers. */
@CairnTest(peers = 3)
class LocksIT {
    private static final long TIMEOUT_SECONDS = 120;

    /** Longer than a stall on a loaded host. */
    private static final Duration TTL = Duration.ofSeconds(30);

    private static final Duration LONG = Duration.ofSeconds(TIMEOUT_SECONDS);

    private static <T> FutureTask<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task, "locks-test").start();
        return task;
    }

    private static <T> T got(FutureTask<T> task) throws Exception {
        return task.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static void awaitQueue(CairnClient client, String name, int length) {
        Await.until(
                length + " in the queue", () -> client.kv().getAll(name + "/").size() == length);
    }

    @Test
    void shouldPassFromOneToTheNextThoughTheLeaderIsGone(CairnClient client, CairnCluster cluster) throws Exception {
        Locks locks = Locks.of(client).ttl(TTL);
        HeldLock first = locks.acquire("door");
        assertTrue(locks.tryAcquire("door", Duration.ZERO).isEmpty());
        assertTrue(locks.tryAcquire("door", Duration.ofMillis(50)).isEmpty());
        FutureTask<HeldLock> second = start(() -> locks.acquire("door"));
        awaitQueue(client, "door", 2);
        String leader = cluster.leader();
        cluster.stop(leader);
        assertFalse(second.isDone());
        assertTrue(first.isHeld(), "it is renewed through another peer");
        first.close();
        try (HeldLock now = got(second)) {
            assertTrue(now.fencingToken() > first.fencingToken());
            assertFalse(first.isHeld());
            Op write = Op.put("room", "mine");
            assertFalse(client.kv().commit(Txn.when(first.guard()).then(write)).succeeded());
            assertTrue(client.kv().commit(Txn.when(now.guard()).then(write)).succeeded());
        }
        cluster.start(leader);
        assertEquals(0, client.kv().getAll("door/").size());
    }

    @Test
    void shouldStayLostOnceLost(CairnClient client) throws Exception {
        HeldLock lock = Locks.of(client).ttl(TTL).acquire("lost");
        client.kv().delete(lock.key().text());
        assertEquals(
                Kind.NOT_FOUND,
                lock.lost().get(TIMEOUT_SECONDS, TimeUnit.SECONDS).kind());
        assertFalse(lock.isHeld());
        // A callback may use the client.
        lock.lost().thenAccept(why -> client.kv().put("after", "1")).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        lock.close();
        try (HeldLock again = Locks.of(client).acquire("lost")) {
            assertTrue(again.isHeld());
            assertFalse(lock.isHeld());
        }
    }

    @Test
    void shouldReportALossWhileTheCommonPoolIsBusy(CairnClient client) throws Exception {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        Semaphore busy = new Semaphore(0);
        try (HeldLock lock = Locks.of(client).ttl(TTL).acquire("busy")) {
            Await.until("the common pool is busy", () -> {
                ForkJoinPool.commonPool().execute(busy::acquireUninterruptibly);
                return busy.getQueueLength() >= threads;
            });
            client.kv().delete(client.kv().getAll("busy/").get(0).key().text());
            Await.until("the loss is reported", () -> lock.lost().isDone());
        } finally {
            busy.release(Integer.MAX_VALUE);
        }
    }

    @Test
    void shouldOutliveTheCompactionOfItsHistory(CairnClient client, CairnCluster cluster) throws Exception {
        HeldLock lock = Locks.of(client).ttl(TTL).acquire("old");
        FutureTask<HeldLock> waiter = start(() -> Locks.of(client).ttl(TTL).acquire("old"));
        awaitQueue(client, "old", 2);
        for (String peer : cluster.running()) {
            cluster.stop(peer);
            client.kv().compact(client.kv().put("k", peer).header().revision());
            cluster.start(peer);
        }
        assertTrue(lock.isHeld());
        assertFalse(waiter.isDone());
        lock.close();
        got(waiter).close();
    }

    @Test
    void shouldLeaveTheQueueWhenItIsInterrupted(CairnClient client) throws Exception {
        HeldLock lock = Locks.of(client).ttl(TTL).acquire("busy");
        FutureTask<Boolean> waiter = new FutureTask<>(() -> {
            assertThrows(
                    InterruptedException.class, () -> Locks.of(client).ttl(TTL).acquire("busy"));
            return Thread.interrupted();
        });
        Thread thread = new Thread(waiter, "locks-test");
        thread.start();
        awaitQueue(client, "busy", 2);
        thread.interrupt();
        assertFalse(got(waiter), "the exception says it");
        assertEquals(1, client.kv().getAll("busy/").size());
        Thread.currentThread().interrupt();
        lock.close();
        assertTrue(Thread.interrupted(), "it stays interrupted");
        assertEquals(0, client.kv().getAll("busy/").size(), "released all the same");
    }

    @Test
    void shouldCloseWithItsClient(CairnClient client, CairnCluster cluster) throws Exception {
        CairnClient own = CairnClient.connect(cluster.endpoints().toArray(String[]::new));
        HeldLock lock = Locks.of(own).ttl(TTL).acquire("closed");
        FutureTask<HeldLock> waiter = start(() -> Locks.of(own).ttl(TTL).acquire("closed"));
        awaitQueue(client, "closed", 2);
        own.close();
        assertEquals(
                Kind.CANCELLED,
                lock.lost().get(TIMEOUT_SECONDS, TimeUnit.SECONDS).kind());
        assertFalse(lock.isHeld());
        ExecutionException ended = assertThrows(ExecutionException.class, () -> got(waiter));
        assertTrue(ended.getCause() instanceof CairnException || ended.getCause() instanceof IllegalStateException);
        assertThrows(IllegalStateException.class, () -> Locks.of(own).acquire("closed"));
    }

    @Test
    void shouldQueueAgainWhenItLostItsPosition(CairnClient client) throws Exception {
        HeldLock lock = Locks.of(client).ttl(TTL).acquire("place");
        FutureTask<HeldLock> waiter = start(() -> Locks.of(client).ttl(TTL).acquire("place"));
        awaitQueue(client, "place", 2);
        List<KeyValue> before = client.kv().getAll("place/");
        for (KeyValue contender : before) {
            if (!contender.key().equals(lock.key())) {
                client.leases().revoke(contender.lease());
            }
        }
        awaitQueue(client, "place", 2);
        assertNotEquals(before, client.kv().getAll("place/"));
        assertFalse(waiter.isDone());
        lock.close();
        got(waiter).close();
    }

    @Test
    void shouldNotWaitForEverForDataBelowItsName(CairnClient client) {
        client.kv().put("data/1", "stays");
        CairnException refused =
                assertThrows(CairnException.class, () -> Locks.of(client).acquire("data"));
        assertEquals(Kind.FAILED_PRECONDITION, refused.kind());
        assertEquals(1, client.kv().getAll("data/").size(), "it left the queue");
    }

    @Test
    void shouldRejectAnEmptyNameAndAShortTtl(CairnClient client) {
        assertThrows(IllegalArgumentException.class, () -> Locks.of(client).acquire(""));
        assertThrows(IllegalArgumentException.class, () -> Locks.of(client).ttl(Duration.ofMillis(999)));
    }
}
