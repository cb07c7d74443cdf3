package io.cairn.client.internal;

import io.cairn.api.batch.BatchRequest;
import io.cairn.api.batch.BatchResponse;
import io.cairn.api.batch.BatchedRequest;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.concurrent.Delays;
import io.grpc.Context;
import io.grpc.SynchronizationContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Puts whatever requests are waiting into the next message. The requests of a {@link Chain} are applied in order, because
 * only one {@link Lane} at a time sends them. A message with the requests of several chains is a batch (see {@code
 * batch.proto}). The requests of a single chain use their own RPC, which is all that older servers have. Thread-safe.
 */
public final class Pipeline {
    /**
     * The maximum size of a message. It is large enough to amortize the fixed cost of a Raft log entry, and below the
     * peers' default request size limit.
     */
    static final int MESSAGE_BYTES_MAX = 1 << 20;

    /**
     * The capacity for ordered requests, in messages, and the maximum number of batches in flight. It is small enough
     * that even a slow cluster processes all of them within the timeout.
     */
    static final int MESSAGES_MAX = 16;

    /** The number of small messages in flight from which further requests wait for each other. */
    static final int EAGER_MAX = 4;

    /** The size from which a chain gets a message of its own, so that it does not delay small requests. */
    static final int LARGE_BYTES = 64 << 10;

    /** How long small requests wait for a message in flight, which may be slow or have far to go. */
    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    /** The size of the waiting requests from which they are sent behind others. Smaller messages would cost more than their overlap gains. */
    private static final int PIPELINED_BYTES_MIN = 256 << 10;

    /**
     * The maximum number of idle chains whose last requests may still be applied. A bound is needed because an
     * application may write to each log only once, and without a later write, the log would be tracked forever.
     */
    private static final int IN_DOUBT_MAX = 16_384;

    /** The deadlines in a batch differ by at most the timeout divided by this value, since the earliest applies to all. */
    private static final int DEADLINE_SPREAD_DIVISOR = 10;

    /** Sends a batch, and retries it when that is safe. */
    public interface Sender {
        CompletableFuture<BatchResponse> send(BatchRequest batch, SessionPool.Series series, Deadline deadline);
    }

    /**
     * The way in which a pipeline sends batches.
     *
     * @param writes whether the requests could change anything
     * @param requestsMax the maximum number of requests in a batch
     * @param support is called with the pipeline's lock held, and only when requests would otherwise wait
     */
    public record Batching(boolean writes, int requestsMax, Supplier<Batches.Support> support, Sender sender) {}

    private final Duration timeout;
    private final Supplier<SessionPool.Series> newSeries;
    private final Batching batching;
    private final Lock lock = new ReentrantLock();
    private final Condition space = lock.newCondition();

    /** The ordered chains that have requests waiting, in flight or in doubt. */
    private final Map<Chain.Key, Chain<?, ?>> chains = new HashMap<>();

    /** The chains without a lane that need a message of their own. */
    private final Deque<Chain<?, ?>> separate = new ArrayDeque<>();

    /** The chains without a lane that may share a batch, oldest first. */
    private final Deque<Chain<?, ?>> sharing = new ArrayDeque<>();

    /** The idle lanes with a message that may still be applied, oldest first. */
    private final Set<Lane> inDoubt = new LinkedHashSet<>();

    private int chainsInDoubt;
    private long sharingBytes;
    private long orderedBytes;
    private int unordered;
    private int smallInFlight;
    private int batchesInFlight;
    private boolean timerSet;

    /** The current size limit. When the cluster rejects a message as too large, it drops to half of that message's size. */
    private long messageBytes = MESSAGE_BYTES_MAX;

    /** The size of the largest message that the cluster has accepted. A rejection for its size would interrupt the messages around a pipelined one. */
    private volatile long acceptedBytes;

    public Pipeline(Duration timeout, Supplier<SessionPool.Series> newSeries, Batching batching) {
        this.timeout = timeout;
        this.newSeries = newSeries;
        this.batching = batching;
    }

    /**
     * Queues a request that is applied after the earlier ones with the same protocol and name. Blocks while there is no
     * space for it.
     *
     * @param blocking whether the calling thread will wait for the result
     */
    public <Q, R> CompletableFuture<R> add(Protocol<Q, R> protocol, String name, Q value, boolean blocking) {
        Chain.Request<Q, R> request = request(protocol, value, blocking);
        try {
            locked(() -> enqueue(protocol, new Chain.Key(protocol, name), request))
                    .run();
        } catch (CairnException notQueued) {
            request.result().completeExceptionally(notQueued);
        }
        return request.result();
    }

    /** Queues a request that has no order. It fails with OVERLOADED if too many are waiting. */
    public <Q, R> CompletableFuture<R> add(Protocol<Q, R> protocol, Q value) {
        Chain.Request<Q, R> request = request(protocol, value, false);
        Chain<Q, R> chain = new Chain<>(protocol, null);
        chain.add(request);
        locked(() -> {
                    if (unordered >= CallQueue.WAITING_MAX) {
                        return () -> request.result().completeExceptionally(CallQueue.overloaded());
                    }
                    unordered++;
                    offer(chain, false);
                    return dispatch(false);
                })
                .run();
        return request.result();
    }

    private <Q, R> Chain.Request<Q, R> request(Protocol<Q, R> protocol, Q value, boolean blocking) {
        return new Chain.Request<>(
                value, protocol.bytes(value), blocking, Deadline.after(timeout), new PendingCall<>(batching.writes()));
    }

    /** Runs a step under the lock. The step returns the task that its caller must run outside the lock. */
    private Runnable locked(Supplier<Runnable> step) {
        lock.lock();
        try {
            return step.get();
        } finally {
            lock.unlock();
        }
    }

    @SuppressWarnings("unchecked") // The key contains the protocol.
    private <Q, R> Runnable enqueue(Protocol<Q, R> protocol, Chain.Key key, Chain.Request<Q, R> request) {
        awaitSpace(request.deadline());
        orderedBytes += request.bytes();
        Chain<Q, R> chain = (Chain<Q, R>) chains.computeIfAbsent(key, absent -> new Chain<>(protocol, key));
        CompletableFuture<Void> gathered = chain.add(request);
        Lane lane = chain.lane;
        if (lane != null) {
            return lane.added(chain, gathered);
        }
        if (chain.sharing) {
            sharingBytes += request.bytes();
        } else if (chain.size() == 1) {
            offer(chain, false);
        }
        return dispatch(false);
    }

    private void awaitSpace(Deadline deadline) {
        try {
            while (orderedBytes >= MESSAGES_MAX * messageBytes) {
                if (space.awaitNanos(deadline.left().toNanos()) <= 0) {
                    throw CallQueue.overloaded();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CairnException(Kind.CANCELLED, Applied.NO, "interrupted while waiting", e);
        }
    }

    /** @param waited whether the chain has already waited for a lane's previous message */
    private void offer(Chain<?, ?> chain, boolean waited) {
        if (isSeparate(chain)) {
            separate.add(chain);
            return;
        }
        chain.sharing = true;
        sharingBytes += chain.bytes();
        if (waited) {
            sharing.addFirst(chain);
        } else {
            sharing.addLast(chain);
        }
    }

    private static boolean isSeparate(Chain<?, ?> chain) {
        return chain.returnedByBatch || chain.bytes() >= LARGE_BYTES;
    }

    /** Gives each message that is due to a new lane, and returns the task that sends them. */
    private Runnable dispatch(boolean overdue) {
        List<Lane> lanes = new ArrayList<>(0);
        while (isDue(overdue)) {
            Lane lane = new Lane();
            lane.takeWaiting();
            lanes.add(lane);
        }
        if (!sharing.isEmpty() && !timerSet) {
            timerSet = true;
            Delays.after(WAIT_NANOS_MAX, TimeUnit.NANOSECONDS).execute(this::sendOverdue);
        }
        return () -> lanes.forEach(lane -> lane.steps.execute(lane::send));
    }

    private void sendOverdue() {
        locked(() -> {
                    timerSet = false;
                    return dispatch(true);
                })
                .run();
    }

    private boolean isDue(boolean overdue) {
        if (!separate.isEmpty() || sharing.isEmpty() || smallInFlight < EAGER_MAX) {
            return !separate.isEmpty() || !sharing.isEmpty();
        }
        return switch (batching.support().get()) {
            case NO -> true;
            case UNKNOWN -> false;
            case YES ->
                batchesInFlight < MESSAGES_MAX
                        && (overdue || sharing.size() >= batching.requestsMax() || sharingBytes >= messageBytes);
        };
    }

    private Chain<?, ?> removeSharing() {
        Chain<?, ?> chain = sharing.remove();
        chain.sharing = false;
        sharingBytes -= chain.bytes();
        return chain;
    }

    private <Q, R> Slice<Q, R> take(Chain<Q, R> chain, long bytesMax) {
        long before = chain.bytes();
        Slice<Q, R> slice = chain.take(Math.min(bytesMax, messageBytes), timeout);
        if (chain.key == null) {
            unordered--;
        } else {
            orderedBytes -= before - chain.bytes();
            space.signalAll();
        }
        return slice;
    }

    private <Q, R> void putBack(Slice<Q, R> slice) {
        slice.chain().putBack(slice.requests());
        if (slice.chain().key == null) {
            unordered += slice.size();
        } else {
            orderedBytes += slice.bytes();
        }
    }

    /** Runs a call without the gRPC deadline and cancellation of whichever caller happens to send it. */
    private static <T extends @Nullable Object> T detached(Supplier<T> call) {
        Context previous = Context.ROOT.attach();
        try {
            return call.get();
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    private static boolean isRejected(@Nullable Throwable failure, Predicate<CairnException> cause) {
        return failure instanceof CairnException known && known.applied() == Applied.NO && cause.test(known);
    }

    private static boolean isTooLarge(@Nullable Throwable failure) {
        return isRejected(failure, known -> known.kind() == Kind.TOO_LARGE);
    }

    /** A pipelined message, and the function that returns its results. */
    private record Sent<Q, R>(Slice<Q, R> slice, Supplier<CompletableFuture<List<CompletableFuture<R>>>> results) {}

    /**
     * Sends messages one after the other in one {@link SessionPool.Series}. While a message may still be applied, the lane
     * keeps its chains, so that their next requests use the same session and cannot be overtaken.
     */
    final class Lane {
        private final SessionPool.Series series = newSeries.get();

        /** Runs the steps that send messages and handle their results, one at a time and without recursion. */
        private final SynchronizationContext steps = new SynchronizationContext(
                (thread, bug) -> thread.getUncaughtExceptionHandler().uncaughtException(thread, bug));

        private final List<Chain<?, ?>> held = new ArrayList<>();

        /** The messages in flight after the oldest one. Only {@link #steps} uses it. */
        private final Deque<Sent<?, ?>> pipelined = new ArrayDeque<>(0);

        /** The oldest message in flight, or the one that is sent next. */
        private List<Slice<?, ?>> message = List.of();

        private boolean small;
        private boolean batch;

        /** Whether a message could not be pipelined since the oldest one was sent. Trying again for each request would be slow. */
        private boolean stalled;

        /** Reacts to a new request of one of this lane's chains. */
        private Runnable added(Chain<?, ?> chain, @Nullable CompletableFuture<Void> gathered) {
            if (chainsInDoubt > 0 && inDoubt.remove(this)) {
                chainsInDoubt -= held.size();
                return () -> steps.execute(this::next);
            }
            if (gathered != null) {
                return () -> gathered.complete(null);
            }
            return chain.bytes() >= PIPELINED_BYTES_MIN && series.canPipeline()
                    ? () -> steps.execute(this::sendPipelined)
                    : () -> {};
        }

        /** Takes the next message from the chains that have no lane, of which there must be one. */
        private void takeWaiting() {
            Chain<?, ?> first = separate.isEmpty() ? removeSharing() : separate.remove();
            small = !isSeparate(first);
            long latest = first.deadline().nanos() + timeout.toNanos() / DEADLINE_SPREAD_DIVISOR;
            boolean shared = small
                    && !sharing.isEmpty()
                    && first.size() < batching.requestsMax()
                    && batching.support().get() == Batches.Support.YES;
            int requestsLeft = batching.requestsMax() - first.size();
            long bytesLeft = messageBytes - first.bytes();
            message = new ArrayList<>();
            hold(first);
            while (shared && !sharing.isEmpty() && fits(sharing.element(), requestsLeft, bytesLeft, latest)) {
                Chain<?, ?> next = removeSharing();
                requestsLeft -= next.size();
                bytesLeft -= next.bytes();
                hold(next);
            }
            batch = message.size() > 1;
            smallInFlight += small ? 1 : 0;
            batchesInFlight += batch ? 1 : 0;
        }

        private boolean fits(Chain<?, ?> chain, int requestsLeft, long bytesLeft, long latestNanos) {
            long earlier = latestNanos - chain.deadline().nanos();
            return !isSeparate(chain)
                    && chain.size() <= requestsLeft
                    && chain.bytes() <= bytesLeft
                    && earlier >= 0
                    && earlier <= 2 * timeout.toNanos() / DEADLINE_SPREAD_DIVISOR;
        }

        private void hold(Chain<?, ?> chain) {
            chain.lane = this;
            held.add(chain);
            Slice<?, ?> slice = take(chain, Long.MAX_VALUE);
            if (slice.size() > 0) {
                message.add(slice);
            }
        }

        /** Waits for the oldest pipelined message, or else sends the next message, if there is one. */
        private void next() {
            Sent<?, ?> oldest = pipelined.poll();
            if (oldest != null) {
                await(oldest);
                return;
            }
            locked(() -> {
                        smallInFlight -= small ? 1 : 0;
                        batchesInFlight -= batch ? 1 : 0;
                        small = false;
                        batch = false;
                        boolean continues = series.isInDoubt() ? takeHeld() : release();
                        Runnable others = dispatch(false);
                        return () -> {
                            if (continues) {
                                steps.execute(this::send);
                            }
                            others.run();
                        };
                    })
                    .run();
        }

        /** Releases this lane's chains, and takes the next message if one is due. Returns whether it took one. */
        private boolean release() {
            held.forEach(this::release);
            held.clear();
            boolean due = isDue(false);
            if (due) {
                takeWaiting();
            }
            return due;
        }

        private void release(Chain<?, ?> chain) {
            chain.lane = null;
            if (chain.size() > 0) {
                offer(chain, true);
            } else if (chain.key != null) {
                chains.remove(chain.key);
            }
        }

        /** Takes the next message from this lane's ordered chains, or else becomes idle. Returns whether it took one. */
        private boolean takeHeld() {
            held.stream().filter(chain -> chain.key == null).forEach(this::release);
            held.removeIf(chain -> chain.key == null);
            Optional<Chain<?, ?>> oldest = held.stream()
                    .filter(chain -> chain.size() > 0)
                    .min(Comparator.comparing(chain -> chain.deadline().left()));
            if (oldest.isEmpty()) {
                idle();
                return false;
            }
            Slice<?, ?> slice = take(oldest.get(), Long.MAX_VALUE);
            message = slice.size() == 0 ? List.of() : List.of(slice);
            return true;
        }

        private void idle() {
            if (!held.isEmpty()) {
                inDoubt.add(this);
                chainsInDoubt += held.size();
            }
            while (chainsInDoubt > IN_DOUBT_MAX) {
                Lane oldest = inDoubt.iterator().next();
                inDoubt.remove(oldest);
                chainsInDoubt -= oldest.held.size();
                oldest.held.forEach(oldest::release);
            }
        }

        private void send() {
            series.setPipelining(false);
            if (message.isEmpty()) {
                steps.execute(this::next);
            } else if (message.size() == 1) {
                send(message.get(0));
            } else {
                sendBatch(message);
            }
        }

        private <Q, R> void send(Slice<Q, R> slice) {
            Chain<Q, R> chain = slice.chain();
            await(new Sent<>(slice, () -> chain.protocol.send(chain.name(), slice.values(), series, slice.deadline())));
        }

        private <Q, R> void await(Sent<Q, R> sent) {
            Slice<Q, R> slice = sent.slice();
            long since = System.nanoTime();
            CompletableFuture<List<CompletableFuture<R>>> call = detached(sent.results());
            BiConsumer<List<CompletableFuture<R>>, @Nullable Throwable> ended = (results, failure) ->
                    steps.execute(() -> ended(slice, results, Calls.cause(failure), System.nanoTime() - since));
            if (slice.chain().key == null) {
                slice.requests().get(0).result().after(call, ended);
                return;
            }
            call.whenComplete(ended);
            stalled = false;
            sendPipelined();
        }

        private void sendPipelined() {
            while (!stalled && acceptedBytes >= PIPELINED_BYTES_MIN && series.canPipeline()) {
                if (!sendPipelined(message.get(0).chain())) {
                    return;
                }
            }
        }

        /** Returns false if too little is waiting. */
        private <Q, R> boolean sendPipelined(Chain<Q, R> chain) {
            Slice<Q, R> slice;
            lock.lock();
            try {
                if (chain.bytes() < PIPELINED_BYTES_MIN) {
                    return false;
                }
                slice = take(chain, acceptedBytes);
            } finally {
                lock.unlock();
            }
            if (slice.size() == 0) {
                return false;
            }
            var results = slice.bytes() > acceptedBytes || CallQueue.isLate(slice.deadline(), timeout)
                    ? null
                    : detached(
                            () -> chain.protocol.sendPipelined(chain.name(), slice.values(), series, slice.deadline()));
            stalled = results == null;
            if (results == null) {
                putBack(List.of(slice), false, Long.MAX_VALUE);
            } else {
                pipelined.add(new Sent<>(slice, results));
            }
            return true;
        }

        private <Q, R> void ended(
                Slice<Q, R> slice, List<CompletableFuture<R>> results, @Nullable Throwable failure, long tookNanos) {
            while (!pipelined.isEmpty() && !series.hasInFlight()) {
                putBack(List.of(pipelined.removeLast().slice()), false, Long.MAX_VALUE);
            }
            CompletableFuture<Void> ready = gather(slice, failure == null && pipelined.isEmpty(), tookNanos);
            if (failure == null) {
                Slice<Q, R> rest = slice.from(results.size());
                if (slice.chain().protocol.isPipelined()) {
                    acceptedBytes = Math.max(acceptedBytes, slice.bytes() - rest.bytes());
                }
                if (rest.size() > 0) {
                    putBack(List.of(rest), false, Long.MAX_VALUE);
                }
                slice.complete(results);
            } else if (slice.size() > 1 && isTooLarge(failure)) {
                // Retry in smaller messages. A request that is itself too large eventually fails in one of its own.
                putBack(List.of(slice), false, slice.bytes() / 2);
            } else {
                slice.fail(failure);
            }
            ready.thenRun(() -> steps.execute(this::next));
        }

        private <Q, R> CompletableFuture<Void> gather(Slice<Q, R> slice, boolean awaited, long tookNanos) {
            lock.lock();
            try {
                return slice.chain()
                        .gather(awaited ? slice.requests() : List.of(), tookNanos, orderedBytes >= messageBytes);
            } finally {
                lock.unlock();
            }
        }

        private void sendBatch(List<Slice<?, ?>> slices) {
            BatchRequest.Builder request = BatchRequest.newBuilder();
            int[] parts = new int[slices.size()];
            Deadline earliest = slices.get(0).deadline();
            for (int i = 0; i < parts.length; i++) {
                List<BatchedRequest> own = slices.get(i).parts();
                request.addAllRequests(own);
                parts[i] = own.size();
                earliest = earliest.orEarlier(slices.get(i).deadline());
            }
            Deadline deadline = earliest;
            detached(() -> batching.sender().send(request.build(), series, deadline))
                    .whenComplete((response, failure) -> steps.execute(() -> {
                        if (failure == null) {
                            batchEnded(slices, parts, response);
                        } else {
                            batchFailed(slices, Objects.requireNonNull(Calls.cause(failure)));
                        }
                        next();
                    }));
        }

        private void batchEnded(List<Slice<?, ?>> slices, int[] parts, BatchResponse response) {
            List<Slice<?, ?>> notRun = new ArrayList<>();
            for (int i = 0, first = 0; i < parts.length; first += parts[i++]) {
                Slice<?, ?> rest = slices.get(i).complete(response, first, parts[i]);
                if (rest.size() > 0) {
                    notRun.add(rest);
                }
            }
            putBack(notRun, true, Long.MAX_VALUE);
        }

        /** If the cause of a rejection may lie in only some of the requests, each chain gets a call of its own. */
        private void batchFailed(List<Slice<?, ?>> slices, Throwable failure) {
            if (isTooLarge(failure)) {
                putBack(slices, true, slices.stream().mapToLong(Slice::bytes).sum() / 2);
            } else if (isRejected(failure, known -> !known.isTransient())) {
                putBack(slices, true, Long.MAX_VALUE);
            } else {
                // If the results of a batch are lost, it is unknown which of its requests have succeeded.
                Throwable ofEach = failure instanceof CairnException known && known.applied() == Applied.YES
                        ? Errors.with(known, Applied.UNKNOWN)
                        : failure;
                slices.forEach(slice -> slice.fail(ofEach));
            }
        }

        /** Puts requests back at the heads of their chains, and lowers the size of messages to the given limit. */
        private void putBack(List<Slice<?, ?>> slices, boolean byBatch, long messageBytesMax) {
            lock.lock();
            try {
                messageBytes = Math.min(messageBytes, messageBytesMax);
                for (Slice<?, ?> slice : slices) {
                    Pipeline.this.putBack(slice);
                    slice.chain().returnedByBatch |= byBatch;
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
