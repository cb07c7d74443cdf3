package io.cairn.server.etcd.concurrency;

import static io.cairn.server.rpc.TestServer.error;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.lock.LockGrpc;
import io.cairn.api.etcd.lock.LockRequest;
import io.cairn.api.etcd.lock.LockResponse;
import io.cairn.api.etcd.lock.UnlockRequest;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.rpc.StoreServer;
import io.cairn.store.keys.DeleteRange;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests locks through a real client port and a real store. */
class LockServiceIT {
    private static final long SOON_SECONDS = 60;
    private static final Duration QUIET = Duration.ofMillis(150);

    @TempDir
    Path directory;

    private StoreServer run;

    @BeforeEach
    void open() throws Exception {
        run = new StoreServer(directory);
    }

    @AfterEach
    void close() {
        run.close();
    }

    private static LockRequest request(String name, long lease) {
        return LockRequest.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .setLease(lease)
                .build();
    }

    private LockResponse lock(String name, long lease) {
        return LockGrpc.newBlockingStub(run.server.channel)
                .withDeadlineAfter(SOON_SECONDS, TimeUnit.SECONDS)
                .lock(request(name, lease));
    }

    private Future<LockResponse> lockLater(long lease) {
        return LockGrpc.newFutureStub(run.server.channel).lock(request("m", lease));
    }

    private long unlock(String key) {
        return LockGrpc.newBlockingStub(run.server.channel)
                .withDeadlineAfter(SOON_SECONDS, TimeUnit.SECONDS)
                .unlock(UnlockRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .build())
                .getHeader()
                .getRevision();
    }

    private static String key(LockResponse response) {
        return response.getKey().toStringUtf8();
    }

    private static String get(Future<LockResponse> lock) throws Exception {
        return key(lock.get(SOON_SECONDS, TimeUnit.SECONDS));
    }

    /** Adds a waiter, and waits until its key exists, so that the order of the waiters is fixed. */
    private Future<LockResponse> queue(long lease) {
        Future<LockResponse> waiting = lockLater(lease);
        awaitKeys(List.of("m/" + Long.toHexString(lease)));
        return waiting;
    }

    private void awaitKeys(List<String> keys) {
        Await.until("keys " + keys, () -> run.keys().containsAll(keys));
    }

    private void awaitNoKey(String key) {
        Await.until(key + " is deleted", () -> !run.keys().contains(key));
    }

    private static void assertWaits(Future<?> future) {
        Await.holds("the call waits", QUIET, () -> !future.isDone());
    }

    @Test
    void shouldAcquireAFreeLockImmediately() {
        run.grant(20);
        LockResponse locked = lock("mylock", 20);
        assertEquals("mylock/14", key(locked));
        assertEquals(2, locked.getHeader().getRevision());
        LockResponse again = lock("mylock", 20);
        assertEquals("mylock/14", key(again));
        assertEquals(2, again.getHeader().getRevision());
        assertEquals("/14", key(lock("", 20)));
    }

    @Test
    void shouldGrantALeaseWhenNoneIsGiven() {
        LockResponse locked = lock("m", 0);
        long lease = Long.parseLong(key(locked).substring(2), 16);
        assertEquals(60, run.ttl(lease));
        assertEquals(lease, run.all().get(0).lease());
    }

    @Test
    void shouldGrantTheLockInRequestOrder() throws Exception {
        run.grant(1, 2, 3);
        lock("m", 1);
        Future<LockResponse> second = queue(2);
        Future<LockResponse> third = queue(3);
        assertWaits(second);
        unlock("m/1");
        assertEquals("m/2", get(second));
        assertWaits(third);
        run.revoke(2);
        assertEquals("m/3", get(third));
    }

    @Test
    void shouldSkipACancelledWaiter() throws Exception {
        run.grant(1, 2, 3);
        lock("m", 1);
        Future<LockResponse> second = queue(2);
        Future<LockResponse> third = queue(3);
        second.cancel(true);
        awaitNoKey("m/2");
        assertWaits(third);
        unlock("m/1");
        assertEquals("m/3", get(third));
    }

    /** The cancelled waiter's key is the oldest by then. If the key remained, it would keep holding the lock. */
    @Test
    void shouldSkipAWaiterThatCancelsDuringTheLastRead() throws Exception {
        run.grant(1, 2, 3);
        lock("m", 1);
        Future<LockResponse> second = queue(2);
        Future<LockResponse> third = queue(3);
        CompletableFuture<Void> last = holdReads();
        int before = reads();
        unlock("m/1");
        awaitReads(before + 1);
        second.cancel(true);
        // This request uses the same connection, so the server has seen the cancellation when it responds.
        unlock("other");
        last.complete(null);
        assertEquals("m/3", get(third));
    }

    private CompletableFuture<Void> holdReads() {
        CompletableFuture<Void> held = new CompletableFuture<>();
        run.server.peer.barrier = held;
        return held;
    }

    private int reads() {
        return run.server.peer.barriers.getOrDefault("linearizable", 0);
    }

    private void awaitReads(int count) {
        Await.until(count + " reads", () -> reads() >= count);
    }

    @Test
    void shouldFailWhenTheOwnLeaseEndsFirst() throws Exception {
        run.grant(1, 2);
        lock("m", 1);
        Future<LockResponse> second = queue(2);
        run.revoke(2);
        unlock("m/1");
        ExecutionException failed =
                assertThrows(ExecutionException.class, () -> second.get(SOON_SECONDS, TimeUnit.SECONDS));
        assertEquals(
                "UNKNOWN: mutex: session is expired",
                ((StatusRuntimeException) failed.getCause()).getStatus().getCode() + ": "
                        + ((StatusRuntimeException) failed.getCause())
                                .getStatus()
                                .getDescription());
    }

    @Test
    void shouldReportErrorsAsUnknownWithTheirText() {
        assertEquals("UNKNOWN etcdserver: requested lease not found", error(() -> lock("m", 7)));
        assertEquals("UNKNOWN etcdserver: key is not provided", error(() -> unlock("")));
        run.server.peer.failWith(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        assertEquals("UNKNOWN etcdserver: request timed out", error(() -> lock("m", 7)));
    }

    @Test
    void shouldUnlockAnyKeyAndNone() {
        run.grant(1);
        lock("m", 1);
        assertEquals(2, unlock("other"));
        assertEquals(3, unlock("m/1"));
        assertEquals(List.of(), run.keys());
        assertEquals(3, unlock("m/1"));
        long deletes = run.server.peer.proposed.stream()
                .filter(c -> c instanceof DeleteRange)
                .count();
        assertEquals(3, deletes);
    }
}
