package io.cairn.server.etcd.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.cairn.api.error.ApiError;
import io.cairn.common.Bytes;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.Requester;
import io.cairn.store.model.PasswordHash;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and checks passwords with bcrypt, which is slow on purpose, on dedicated threads. A password waits in a
 * {@link HashQueue} until it is served or its requester cancels. Thread-safe; never blocks.
 */
public final class Passwords implements AutoCloseable {
    /** The maximum length of a password in bytes. bcrypt ignores bytes beyond this length. */
    private static final int MAX_BYTES = 72;

    /**
     * The queue capacity, which is enough for a fleet of clients that start at the same time. At the default cost, a
     * full queue is minutes of work for one thread.
     */
    static final int WAITING_MAX = 4096;

    /**
     * The number of hashing threads. Hashing uses at most half the cores, because guessing passwords or adding users
     * must not slow down other clients.
     */
    private static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    private final int cost;
    private final PasswordHash decoy;

    /** The passwords that are waiting to be hashed. Synchronize on this queue to access it. */
    private final HashQueue<Job<?>> queue = new HashQueue<>();

    /**
     * The hashing threads. Each of their tasks drains the whole password queue, so one waiting task for each thread is
     * enough.
     */
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(THREADS),
            DaemonThreads.named("cairn-password"),
            new ThreadPoolExecutor.DiscardPolicy());

    private record Job<T>(Requester requester, Supplier<T> work, CompletableFuture<T> result) {
        void run() {
            result.completeAsync(work, Runnable::run);
        }

        void fail(ApiError error) {
            result.completeExceptionally(error.exception());
        }
    }

    /** @param cost the bcrypt cost; 10 takes about 50 to 100 ms of one core, and each step doubles that */
    public Passwords(int cost) {
        this.cost = cost;
        // A well-formed hash that matches no user's password.
        this.decoy = new PasswordHash(Bytes.utf8(
                String.format(Locale.ROOT, "$2a$%02d$abcdefghijklmnopqrstuuAbcdefghijklmnopqrstuvwxyz01234", cost)));
    }

    /**
     * Hashes a new password. Fails with etcd's error for a password that is too long, and with "too many requests" if
     * the queue is full.
     */
    CompletableFuture<PasswordHash> hash(Requester requester, String password) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_BYTES) {
            return CompletableFuture.failedFuture(Status.UNKNOWN
                    .withDescription("bcrypt: password length exceeds 72 bytes")
                    .asRuntimeException());
        }
        return submit(HashQueue.Kind.NEW_PASSWORD, requester, "", () -> hash(bytes));
    }

    /**
     * Returns whether the password matches. The check takes equally long if the user does not exist, so that timing
     * does not reveal user names.
     *
     * @param hash null if there is no such user
     */
    CompletableFuture<Boolean> matches(Requester requester, String user, String password, @Nullable PasswordHash hash) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        boolean possible = hash != null && !hash.equals(PasswordHash.NONE) && bytes.length <= MAX_BYTES;
        byte[] checked = possible ? bytes : new byte[0];
        PasswordHash against = hash != null && possible ? hash : decoy;
        return submit(HashQueue.Kind.LOGIN, requester, user, () -> verify(checked, against) && possible);
    }

    private static boolean verify(byte[] password, PasswordHash hash) {
        return BCrypt.verifyer(BCrypt.Version.VERSION_2A, LongPasswordStrategies.none())
                .verify(password, hash.bytes().unsafeArray())
                .verified;
    }

    private <T> CompletableFuture<T> submit(HashQueue.Kind kind, Requester requester, String user, Supplier<T> work) {
        Job<T> job = new Job<>(requester, work, new CompletableFuture<>());
        Job<?> rejected;
        synchronized (queue) {
            queue.add(kind, requester.client(), user, job);
            rejected = queue.size() > WAITING_MAX ? queue.pollLongest() : null;
        }
        if (rejected != null) {
            rejected.fail(ApiError.TOO_MANY_REQUESTS);
        }
        threads.execute(this::drain);
        return job.result();
    }

    private void drain() {
        Job<?> job;
        while (!threads.isShutdown() && (job = next()) != null) {
            job.run();
        }
    }

    /**
     * Returns the next job, or null if there is none. First drops all jobs whose requester has cancelled, so that they
     * cost neither a hash nor a slot in the queue.
     */
    private @Nullable Job<?> next() {
        List<Job<?>> cancelled;
        Job<?> next;
        synchronized (queue) {
            cancelled = queue.removeIf(job -> job.requester().isCancelled());
            next = queue.poll();
        }
        cancelled.forEach(job -> job.fail(ApiError.TIMED_OUT));
        return next;
    }

    private PasswordHash hash(byte[] password) {
        // The length was checked above; the library's own strategies would truncate or reject the 72nd byte.
        BCrypt.Hasher hasher = BCrypt.with(LongPasswordStrategies.none());
        return new PasswordHash(Bytes.unsafeWrap(hasher.hash(cost, password)));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
