package io.cairn.client.internal;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.StoredRecord;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.concurrent.Delays;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes all log subscriptions of a client over one gRPC stream, so that their number does not affect the client's
 * other calls. The stream is open while there are subscriptions. It moves to another endpoint when it fails or
 * heartbeats stop. Thread-safe.
 */
public final class FollowStream implements AutoCloseable {
    /** Peers send a heartbeat this often. */
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

    /**
     * The longest time that a heartbeat may be overdue before the stream fails over. It limits how long a hung peer can
     * delay records, and is longer than an election.
     */
    private static final Duration GRACE_MAX = Duration.ofSeconds(5);

    /**
     * The executor that delays the attempt on the next endpoint. The delay is short compared with an election, and long
     * compared with connecting.
     */
    private static final Executor AFTER_PAUSE = Delays.after(100, TimeUnit.MILLISECONDS);

    private static final Executor AFTER_SECOND = Delays.after(1, TimeUnit.SECONDS);

    /** How many units of 256 KiB a peer may send ahead of the reader. With fewer, the peer and the reader wait for each other. */
    private static final int PAGES_AHEAD = 8;

    /** The size of the pages that are sent ahead. */
    private static final int PAGE_BYTES = 1 << 20;

    /** How many subscriptions get {@link #PAGES_AHEAD} pages. The others get one, which bounds the client's memory. */
    private static final int READ_AHEAD_SUBSCRIPTIONS_MAX = 16;

    private final Connections connections;
    private final Duration requestTimeout;
    private final Supplier<Metadata> headers;
    private final Lock lock = new ReentrantLock();
    private final Map<Long, Subscription> subscriptions = new LinkedHashMap<>();
    private long lastId;

    /** The number of subscriptions that get {@link #PAGES_AHEAD} pages. */
    private int readingAhead;

    /** The current call, or null while there are no subscriptions and during a failover. */
    private @Nullable Call call;

    private boolean reopening;

    /** Whether a new login was tried since a subscription was last accepted. Prevents an endless login loop. */
    private boolean reauthenticated;

    public FollowStream(Connections connections, Duration requestTimeout, Supplier<Metadata> headers) {
        this.headers = headers;
        this.connections = connections;
        this.requestTimeout = requestTimeout;
    }

    /** Subscribes to the records that the request selects. Does not block. */
    public Subscription subscribe(ReadRequest request) {
        return add(creation(request.toBuilder()), 0, () -> {});
    }

    /** Subscribes to at most {@code limit} further records of a read that this cluster has begun. Does not block. */
    public Subscription continueRead(ReadRequest request, long clusterId, long limit) {
        return add(creation(request.toBuilder()).setLimit(limit), clusterId, () -> {});
    }

    private static FollowRequest.Builder creation(ReadRequest.Builder request) {
        return FollowRequest.newBuilder().setCreate(request.setRuns(true)).setWindowed(true);
    }

    /**
     * Subscribes on behalf of a cursor's consumer. The subscription fails when the cursor's epoch changes, which means
     * that the consumer was fenced. Does not block.
     *
     * @param listener runs after each response and after a failure, on any thread, and must not block
     */
    public Subscription subscribe(CursorName cursor, CursorResponse acquired, Runnable listener) {
        ReadRequest.Builder request = ReadRequest.newBuilder()
                .setTag(cursor.getTag())
                .setAfter(acquired.getAfter())
                .setChecked(acquired.getEpoch());
        return add(
                creation(
                                cursor.hasPrefix()
                                        ? request.setPrefix(cursor.getPrefix()).setShard(cursor.getShard())
                                        : request.setLog(cursor.getLog()))
                        .setCursor(cursor.getName())
                        .setEpoch(acquired.getEpoch()),
                0,
                listener);
    }

    /**
     * Watches who holds the shards of a cursor. The subscription has no records. Does not block.
     *
     * @param listener runs when a peer accepts the watch, after each change and after a failure, on any thread, and must not block
     */
    public Subscription watch(CursorName cursor, Runnable listener) {
        return add(FollowRequest.newBuilder().setWatchCursor(cursor), 0, listener);
    }

    /** Like {@link #watch}, but the listener runs once, when a work queue may have a job. */
    public Subscription awaitJobs(CursorName queue, Runnable listener) {
        return add(FollowRequest.newBuilder().setAwaitJobs(queue), 0, listener);
    }

    /** @param clusterId the only cluster that may serve the subscription, or 0 for the first that accepts it */
    private Subscription add(FollowRequest.Builder creation, long clusterId, Runnable listener) {
        lock.lock();
        try {
            if (creation.hasCreate() && readingAhead < READ_AHEAD_SUBSCRIPTIONS_MAX) {
                readingAhead++;
                creation.setPagesAhead(PAGES_AHEAD).setPageBytes(PAGE_BYTES);
            }
            Subscription subscription =
                    new Subscription(creation.setId(++lastId).build(), listener);
            subscription.clusterId = clusterId;
            subscriptions.put(subscription.id, subscription);
            if (call != null) {
                subscription.create(call);
            } else if (!reopening) {
                open();
            }
            return subscription;
        } finally {
            lock.unlock();
        }
    }

    private void open() {
        reopening = false;
        if (subscriptions.isEmpty()) {
            return;
        }
        // The call must not inherit the gRPC deadline or cancellation of whichever caller opens it.
        Context previous = Context.ROOT.attach();
        try {
            new Call(connections.current()).start();
        } catch (IllegalStateException clientClosed) {
            endAll(Errors.closed(clientClosed));
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    private void reopen() {
        reopening = true;
        AFTER_PAUSE.execute(() -> locked(this::open));
    }

    private void endAll(CairnException why) {
        List.copyOf(subscriptions.values()).forEach(subscription -> subscription.end(why));
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        locked(() -> endAll(Errors.closed(null)));
    }

    /** @param checked the sequence number up to which removals do not affect a reader that resumes within these records */
    public record Page(List<StoredRecord> records, long checked) {}

    /** @param awaitedBy the call on which the peer expects an acknowledgment of the page, or null if it needs none */
    private record Buffered(Page page, @Nullable Call awaitedBy) {}

    /** Delivers the records of one subscriber, one page at a time. */
    public final class Subscription {
        private final long id;
        private final FollowRequest creation;
        private final Runnable listener;
        private final Condition changed = lock.newCondition();
        private final Deadline acceptedBy = Deadline.after(requestTimeout);

        /** The request that resumes after the last received record. */
        private ReadRequest request;

        /** The pages that were received and not yet taken. */
        private final Queue<Buffered> pages = new ArrayDeque<>();

        /** Whether the peer has announced more records. */
        private boolean behind;

        /** The call that has last responded to this subscription. */
        private @Nullable Call accepted;

        /** The ID of the cluster that accepted this subscription, or 0 before that. */
        private long clusterId;

        private int failedCalls;

        /** The call on which this subscription was last created, or null if that call rejected it. */
        private @Nullable Call created;

        private @Nullable CairnException failure;

        /** The last transient failure. */
        private @Nullable CairnException interruption;

        private Subscription(FollowRequest creation, Runnable listener) {
            this.id = creation.getId();
            this.creation = creation;
            this.listener = listener;
            this.request = creation.getCreate();
        }

        /**
         * Waits for the next page, and requests the following one. Returns no records if none arrive in time.
         *
         * @throws CairnException if the subscription has failed and all its records were taken
         */
        public Page take(Duration timeout) throws InterruptedException {
            lock.lock();
            try {
                long left = TimeUnit.NANOSECONDS.convert(timeout);
                while (pages.isEmpty() && failure == null && left > 0) {
                    left = changed.awaitNanos(left);
                }
                return poll();
            } finally {
                lock.unlock();
            }
        }

        /**
         * Waits for the next page of a read, and returns no records once the subscription has passed a sequence number.
         *
         * @throws CairnException also if no peer has served the subscription for the request timeout, or the thread is interrupted
         */
        public List<StoredRecord> takeThrough(long end) {
            lock.lock();
            try {
                Deadline deadline = Deadline.after(requestTimeout);
                while (pages.isEmpty() && request.getAfter() < end && failure == null) {
                    if (isConnected()) {
                        deadline = Deadline.after(requestTimeout);
                    } else if (deadline.left().isZero()) {
                        end(
                                interruption != null
                                        ? interruption
                                        : new CairnException(
                                                Kind.TIMEOUT, Applied.NO, "no peer has continued the read", null));
                        break;
                    }
                    changed.awaitNanos(Math.min(deadline.left().toNanos(), HEARTBEAT_INTERVAL.toNanos()));
                }
                return pages.isEmpty() && request.getAfter() >= end ? List.of() : poll().records();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CairnException(Kind.CANCELLED, Applied.NO, "interrupted while waiting", e);
            } finally {
                lock.unlock();
            }
        }

        /** Like {@link #take}, but does not wait. */
        public Page poll() {
            lock.lock();
            try {
                Buffered taken = pages.poll();
                if (taken == null && failure != null) {
                    throw Errors.rethrown(failure);
                }
                if (taken != null && failure == null && call != null) {
                    requestMore(call, taken);
                }
                return taken == null ? new Page(List.of(), 0) : taken.page();
            } finally {
                lock.unlock();
            }
        }

        /** Returns the request that resumes after the pages that were taken, unless further records have arrived or were discarded. */
        public Optional<ReadRequest> resumption() {
            lock.lock();
            try {
                return pages.isEmpty() && failure == null ? Optional.of(request) : Optional.empty();
            } finally {
                lock.unlock();
            }
        }

        private void requestMore(Call current, Buffered taken) {
            if (!current.equals(created)) {
                create(current);
            } else if (current.equals(taken.awaitedBy())) {
                current.send(FollowRequest.newBuilder().setId(id).setAcknowledge(true));
            }
        }

        /**
         * Creates the subscription on the call. If pages are still buffered, {@link #take} does this later, so that
         * failovers do not add to the buffer.
         */
        private void create(Call current) {
            if (pages.isEmpty()) {
                created = current;
                FollowRequest.Builder resumed = creation.toBuilder();
                current.send(creation.hasCreate() ? resumed.setCreate(request) : resumed);
            }
        }

        private void receive(FollowResponse response) {
            if (clusterId != 0 && clusterId != response.getClusterId()) {
                end(Errors.otherCluster());
                return;
            }
            clusterId = response.getClusterId();
            advance(response.getAfter(), response.getChecked());
            accepted = call;
            behind = response.getBehind();
            if (response.getRecordsCount() > 0) {
                pages.add(new Buffered(
                        new Page(response.getRecordsList(), response.getChecked()),
                        response.getContinues() ? null : call));
            }
            changed.signalAll();
            listener.run();
        }

        private void advance(long after, long checked) {
            request = request.toBuilder().setAfter(after).setChecked(checked).build();
        }

        private void skipTo(long sequence) {
            advance(Math.max(request.getAfter(), sequence), Math.max(request.getChecked(), sequence));
        }

        /**
         * Handles a rejection. After a failover, a transient error makes the subscription wait until the new peer has
         * capacity. Otherwise the subscription fails.
         */
        private void onRejected(CairnException why) {
            if (clusterId != 0 && why.isTransient()) {
                interruption = why;
                created = null;
            } else {
                end(why);
            }
        }

        /**
         * Fails a subscription that no endpoint has accepted within the timeout. Otherwise a wrong endpoint would look
         * like an idle log.
         */
        private void endUnlessAccepted(CairnException why) {
            interruption = why;
            if (clusterId == 0
                    && ++failedCalls >= connections.endpoints().size()
                    && acceptedBy.left().isZero()) {
                end(why);
            }
        }

        private void end(CairnException why) {
            failure = failure == null ? why : failure;
            if (failure.kind() == Kind.FENCED) {
                // The reader could not commit these records.
                pages.clear();
            }
            changed.signalAll();
            if (subscriptions.remove(id) == null) {
                return;
            }
            readingAhead -= creation.getPagesAhead() > 0 ? 1 : 0;
            if (creation.hasCreate() || why.kind() != Kind.CANCELLED) {
                listener.run();
            }
            if (call == null) {
                return;
            }
            if (subscriptions.isEmpty()) {
                call.cancel();
            } else if (call.equals(created)) {
                call.send(FollowRequest.newBuilder().setId(id).setCancel(true));
            }
        }

        /** Returns whether the current peer serves this subscription, and has announced no more records. */
        public boolean isCaughtUp() {
            return test(
                    () -> !behind && failure == null && call != null && call.equals(accepted) && call.equals(created));
        }

        public boolean hasFailed() {
            return test(() -> failure != null);
        }

        public boolean isConnected() {
            return test(() -> failure == null && clusterId != 0 && created != null && call != null && call.responded);
        }

        private boolean test(BooleanSupplier condition) {
            lock.lock();
            try {
                return condition.getAsBoolean();
            } finally {
                lock.unlock();
            }
        }

        public void close() {
            locked(() -> {
                pages.clear();
                failure = null;
                end(new CairnException(Kind.CANCELLED, Applied.NO, "the subscriber is closed", null));
            });
        }
    }

    /** One stream to one endpoint. It ignores all events once it is no longer the current call. */
    private final class Call extends ClientCall.Listener<FollowResponse> {
        private final Endpoint endpoint;
        private final ClientCall<FollowRequest, FollowResponse> stream;
        private Deadline heartbeatDeadline = nextHeartbeatDeadline();
        private boolean responded;

        Call(Endpoint endpoint) {
            this.endpoint = endpoint;
            this.stream = connections.to(endpoint).newCall(FollowMethod.DESCRIPTOR, CallOptions.DEFAULT);
        }

        void start() {
            call = this;
            stream.start(this, headers.get());
            // Each subscription acknowledges its pages, so the stream needs no flow control of its own.
            stream.request(Integer.MAX_VALUE);
            List.copyOf(subscriptions.values()).forEach(subscription -> subscription.create(this));
            checkHeartbeat();
        }

        void send(FollowRequest.Builder request) {
            if (equals(call)) {
                stream.sendMessage(request.build());
            }
        }

        void cancel() {
            call = null;
            stream.cancel("the client closed the subscription stream", null);
        }

        private Deadline nextHeartbeatDeadline() {
            return Deadline.after(
                    HEARTBEAT_INTERVAL.plus(requestTimeout.compareTo(GRACE_MAX) < 0 ? requestTimeout : GRACE_MAX));
        }

        private void checkHeartbeat() {
            AFTER_SECOND.execute(() -> ifCurrent(() -> {
                if (heartbeatDeadline.left().isZero()) {
                    failed(Status.DEADLINE_EXCEEDED);
                } else {
                    checkHeartbeat();
                }
            }));
        }

        private void ifCurrent(Runnable action) {
            locked(() -> {
                if (equals(call)) {
                    action.run();
                }
            });
        }

        @Override
        public void onMessage(FollowResponse response) {
            ifCurrent(() -> receive(response));
        }

        private void receive(FollowResponse response) {
            heartbeatDeadline = nextHeartbeatDeadline();
            responded = true;
            for (long id : response.getHeartbeat().getIdsList()) {
                Optional.ofNullable(subscriptions.get(id))
                        .ifPresent(idle -> idle.skipTo(response.getHeartbeat().getSequence()));
            }
            if (response.hasHeartbeat()) {
                List.copyOf(subscriptions.values()).stream()
                        .filter(waiting -> waiting.created == null)
                        .forEach(waiting -> waiting.create(this));
            }
            Subscription subscription = subscriptions.get(response.getId());
            if (subscription == null) {
                return;
            }
            if (!response.hasError()) {
                reauthenticated = false;
                subscription.receive(response);
                return;
            }
            Status status = ReportedReason.attach(
                    Status.fromCodeValue(response.getError().getCode())
                            .withDescription(response.getError().getMessage()),
                    response.getError().getDetails());
            if (!reauthenticated
                    && connections.mayReauthenticate(response.getError().getMessage())) {
                failed(status);
            } else {
                subscription.onRejected(connections.failureAt(endpoint, status, true, false));
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ifCurrent(() -> failed(status));
        }

        private void failed(Status status) {
            cancel();
            CairnException why = connections.failureAt(endpoint, status, responded, false);
            if (!reauthenticated && connections.mayReauthenticate(status)) {
                reauthenticated = true;
                reopen();
            } else if (why.isTransient() || why.kind() == Kind.INTERNAL) {
                List.copyOf(subscriptions.values()).forEach(subscription -> subscription.endUnlessAccepted(why));
                connections.failOver(endpoint);
                reopen();
            } else {
                endAll(why);
            }
        }
    }
}
