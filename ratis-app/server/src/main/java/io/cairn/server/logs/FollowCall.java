package io.cairn.server.logs;

import io.cairn.api.error.ApiError;
import io.cairn.api.error.ErrorTrailers;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.FollowError;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.api.log.Heartbeat;
import io.cairn.api.log.ReadRequest;
import io.cairn.server.budget.Spool;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Failures;
import io.cairn.server.rpc.LogErrors;
import io.cairn.server.rpc.ResponseWriter;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.SpooledStream;
import io.cairn.server.rpc.Workers.Lane;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.logs.GapException;
import io.cairn.store.logs.ReadStart;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Tenant;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One client's Follow call, which can carry several subscribers. The call's work runs on the read threads as a series
 * of short tasks, called turns, which never overlap. Nothing is read or sent until the client has consumed the previous
 * responses, so a client that never reads costs only one page.
 */
final class FollowCall implements StreamObserver<FollowRequest> {
    /**
     * The interval between heartbeats. After a partition, up to this much time passes before the peer starts the
     * linearizable read that detects the partition. The linearizable read of each heartbeat also signals to the leader
     * that this peer wants to learn of appends to its subscribed logs immediately.
     */
    static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

    private static final Executor AFTER_INTERVAL =
            CompletableFuture.delayedExecutor(HEARTBEAT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);

    /** Delays the next check of the watched cursors. A released shard waits at most this long for its next holder. */
    private static final Executor AFTER_WATCH_INTERVAL =
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

    /** The maximum number of requests and other events that one turn handles. */
    private static final int STEPS_PER_TURN = 64;

    /**
     * How long a turn serves subscribers after it has handled the events. The turn ends earlier once it has sent a full
     * page of bytes.
     */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final ServiceContext context;
    private final Subscriptions subscriptions;
    private final JobDispatch dispatch;
    private final ServerCallStreamObserver<FollowResponse> call;
    private final Caller caller = Caller.ofCall();
    private final LogViews views;

    /**
     * The work that waits for the next turn. The queue holds at most {@link #STEPS_PER_TURN} requests, and two events
     * for each subscriber.
     */
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Map<Long, SubscriberState> subscribers = new HashMap<>();
    private final Set<SubscriberState> due = new LinkedHashSet<>();
    private final Map<Long, CursorWatch> watches = new HashMap<>();
    private final Map<Long, JobWatch> jobWatches = new HashMap<>();

    /**
     * The number of requests handled since the last {@code call.request}. The call requests that many more from gRPC
     * when it is ready.
     */
    private int handled = STEPS_PER_TURN;

    private long announcedSequence;
    private boolean watchCheckScheduled;
    private boolean ended;

    FollowCall(
            ServiceContext context,
            Subscriptions subscriptions,
            JobDispatch dispatch,
            StreamObserver<FollowResponse> call) {
        this.dispatch = dispatch;
        this.context = context;
        this.views = LogViews.ofCall(context);

        this.subscriptions = subscriptions;
        this.call = (ServerCallStreamObserver<FollowResponse>) call;
    }

    FollowCall start() {
        call.disableAutoRequest();
        call.setOnReadyHandler(() -> submit(() -> {}));
        call.setOnCancelHandler(() -> submit(this::end));
        call.setOnCloseHandler(() -> submit(this::end));
        submit(this::scheduleHeartbeat);
        return this;
    }

    @Override
    public void onNext(FollowRequest request) {
        submit(() -> handle(request));
    }

    /** Does nothing. The client has disconnected, and the cancel handler cleans up. */
    @Override
    public void onError(Throwable cancelled) {}

    /** Does nothing. The client has half-closed the call, but keeps receiving until it cancels. */
    @Override
    public void onCompleted() {}

    private void submit(Runnable event) {
        events.add(event);
        if (scheduled.compareAndSet(false, true)) {
            scheduleTurn();
        }
    }

    private void scheduleTurn() {
        try {
            context.replies().lane(Lane.SMALL, caller.client()).execute(this::turn);
        } catch (RejectedExecutionException overloaded) {
            // Fail the call later on another thread, because this may be the apply thread, which is iterating over the
            // subscriptions.
            AFTER_INTERVAL.execute(() -> fail(overloaded));
        }
    }

    private void turn() {
        boolean more = false;
        try {
            more = work();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        if (ended) {
            events.clear();
        }
        scheduled.set(false);
        if ((more || !events.isEmpty()) && scheduled.compareAndSet(false, true)) {
            scheduleTurn();
        }
    }

    /** Runs one turn, and returns whether more subscribers can be served immediately. */
    private boolean work() {
        for (int left = STEPS_PER_TURN; left > 0 && !ended && !events.isEmpty(); left--) {
            events.remove().run();
        }
        long bytes = 0;
        long began = System.nanoTime();
        while (bytes < RecordPage.BYTES_MAX && System.nanoTime() - began < TURN_NANOS && canServe()) {
            bytes += serve(due.iterator().next());
        }

        if (!ended && handled > 0 && call.isReady()) {
            call.request(handled);
            handled = 0;
        }
        return canServe();
    }

    private boolean canServe() {
        return !ended && !due.isEmpty() && call.isReady();
    }

    private void handle(FollowRequest request) {
        SubscriberState subscriber = subscribers.get(request.getId());
        if ((request.hasCreate() || request.hasWatchCursor() || request.hasAwaitJobs())
                && (subscriber != null
                        || jobWatches.containsKey(request.getId())
                        || watches.containsKey(request.getId()))) {
            throw ApiError.DUPLICATE_SUBSCRIBER.exception();
        }
        if (request.hasCreate()) {
            create(request);
            return;
        }
        handled++;
        if (request.hasWatchCursor()) {
            watch(request.getId(), request.getWatchCursor());
        } else if (request.hasAwaitJobs()) {
            awaitJobs(request.getId(), request.getAwaitJobs());
        } else if (subscriber == null && request.getCancel()) {
            unwatch(request.getId());
        } else if (subscriber != null && request.getCancel()) {
            remove(subscriber);
        } else if (subscriber != null && request.getAcknowledge()) {
            subscriber.acknowledge();
            wake(subscriber);
        }
    }

    /**
     * Creates a subscriber. The request counts as handled only once the subscriber has started, which bounds the number
     * of reads that a client can have pending.
     */
    private void create(FollowRequest created) {
        long id = created.getId();
        ReadRequest request = created.getCreate();
        ApiError invalid = LogRequests.check(created);
        LogSelector logs = invalid == null ? LogRequests.selector(request) : null;
        Subscriptions.Subscription subscription = logs == null
                ? null
                : subscriptions.add(logs, caller.tenant(), () -> submit(() -> wake(subscribers.get(id))));
        if (logs == null || subscription == null) {
            handled++;
            reject(id, (invalid != null ? invalid : ApiError.TOO_MANY_SUBSCRIBERS).exception());
            return;
        }
        SubscriberState subscriber = new SubscriberState(created, logs, subscription);
        subscribers.put(id, subscriber);
        ReadStart start = LogRequests.start(request);
        Lane lane = (logs.isPrefix() || !request.getTag().isEmpty())
                        && (start instanceof ReadStart.Last || start instanceof ReadStart.Time)
                ? Lane.SCAN
                : Lane.SMALL;
        context.replies()
                .query(
                        views.forRead(request),
                        context.replies().lane(lane, caller.client()),
                        view -> seek(view, logs, request.getTag(), start))
                .whenComplete((bookmark, failure) -> submit(() -> begin(subscriber, bookmark, failure)));
    }

    private Bookmark seek(View view, LogSelector logs, String tag, ReadStart start) {
        caller.check(view, LogRequests.toRead(logs));
        return view.logs().reader(logs, tag).seek(start, () -> {
            if (call.isCancelled()) {
                throw Status.CANCELLED.asRuntimeException();
            }
        });
    }

    private void begin(SubscriberState subscriber, Bookmark start, @Nullable Throwable failure) {
        handled++;
        if (failure == null) {
            subscriber.begin(start);
            wake(subscriber);
        } else if (remove(subscriber)) {
            reject(subscriber.id(), failure);
        }
    }

    private void watch(long id, CursorName cursor) {
        ApiError invalid = LogRequests.check(cursor);
        Tenant tenant = caller.tenant();
        if (invalid != null || !subscriptions.tryReserve(tenant)) {
            reject(id, (invalid != null ? invalid : ApiError.TOO_MANY_SUBSCRIBERS).exception());
            return;
        }
        watches.put(id, new CursorWatch(LogRequests.cursor(cursor), tenant));
        scheduleWatchCheck();
    }

    private void awaitJobs(long id, CursorName queue) {
        ApiError invalid = LogRequests.check(queue);
        Subscriptions.Subscription subscription = invalid != null
                ? null
                : subscriptions.add(
                        LogRequests.cursor(queue).logs(), caller.tenant(), () -> submit(() -> checkJobs(id, 0)));
        if (subscription == null) {
            reject(id, (invalid != null ? invalid : ApiError.TOO_MANY_SUBSCRIBERS).exception());
            return;
        }
        jobWatches.put(id, new JobWatch(LogRequests.cursor(queue), subscription, dispatch));
        checkJobs(id, 0);
        scheduleWatchCheck();
    }

    private void checkJobs(long id, long nowMillis) {
        JobWatch watch = jobWatches.get(id);
        try {
            if (watch != null && watch.hasJobs(context.reads(), caller, nowMillis)) {
                unwatch(id);
                notifyWatcher(id);
            }
        } catch (RuntimeException e) {
            unwatch(id);
            reject(id, e);
        }
    }

    private void notifyWatcher(long id) {
        call.onNext(FollowResponse.newBuilder()
                .setId(id)
                .setClusterId(context.peer().clusterId())
                .build());
    }

    private void unwatch(long id) {
        JobWatch jobs = jobWatches.remove(id);
        if (jobs != null) {
            jobs.close();
        }
        CursorWatch watch = watches.remove(id);
        if (watch != null) {
            subscriptions.release(watch.tenant());
        }
    }

    private void scheduleWatchCheck() {
        if (!watchCheckScheduled && !(watches.isEmpty() && jobWatches.isEmpty())) {
            watchCheckScheduled = true;
            AFTER_WATCH_INTERVAL.execute(() -> submit(this::checkWatches));
        }
    }

    private void checkWatches() {
        watchCheckScheduled = false;
        if (call.isReady()) {
            try (View view = context.reads().local()) {
                Map.copyOf(watches).forEach((id, watch) -> check(id, watch, view));
            }
            List.copyOf(jobWatches.keySet()).forEach(id -> checkJobs(id, System.currentTimeMillis()));
        }
        scheduleWatchCheck();
    }

    private void check(long id, CursorWatch watch, View view) {
        try {
            if (!ended && watch.hasChanged(view, caller)) {
                notifyWatcher(id);
            }
        } catch (RuntimeException e) {
            unwatch(id);
            reject(id, e);
        }
    }

    private void wake(@Nullable SubscriberState subscriber) {
        if (subscriber != null && subscriber.equals(subscribers.get(subscriber.id())) && subscriber.isDue()) {
            due.add(subscriber);
        }
    }

    /** Sends the subscriber's next response, if there is one, and returns its size in bytes. */
    private long serve(SubscriberState subscriber) {
        due.remove(subscriber);
        try (ResponseWriter out = new ResponseWriter(context.replies().spools().create())) {
            boolean shouldSend = subscriber.next(context, caller, out);
            Spool response = out.finish();
            long bytes = response.size();
            if (shouldSend) {
                SpooledStream.send(response, call);
            }
            wake(subscriber);
            return bytes;
        } catch (RuntimeException e) {
            remove(subscriber);
            reject(subscriber.id(), e);
            return 0;
        }
    }

    /**
     * Terminates one subscriber if the failure is specific to it. A failure of this peer terminates the whole call, so
     * that the client fails over to another peer.
     */
    private void reject(long id, Throwable failure) {
        Throwable cause = Failures.unwrapped(failure);
        boolean isOwn = cause instanceof GapException
                || cause instanceof StatusRuntimeException known
                        && known.getStatus().getCode() != Status.Code.UNAUTHENTICATED;
        if (id == SubscriberState.SOLE || !isOwn) {
            fail(cause);
            return;
        }
        StatusRuntimeException reported = context.replies().failures().toStatus(cause);
        Status status = reported.getStatus();
        FollowError.Builder error = FollowError.newBuilder()
                .setCode(status.getCode().value())
                .setMessage(String.valueOf(status.getDescription()))
                .setDetails(ErrorTrailers.details(reported.getTrailers()));
        call.onNext(FollowResponse.newBuilder().setId(id).setError(error).build());
    }

    private boolean remove(SubscriberState subscriber) {
        subscriber.close();
        due.remove(subscriber);
        return subscribers.remove(subscriber.id(), subscriber);
    }

    /**
     * Schedules the next heartbeat. It starts with a linearizable read, which is the only way to distinguish an idle
     * log from a partitioned peer.
     */
    private void scheduleHeartbeat() {
        AFTER_INTERVAL.execute(() -> submit(() -> views.forHeartbeat(subscriptions.prefixes())
                .thenAccept(this::requireUser)
                .whenComplete((done, failure) -> {
                    submit(failure == null ? this::sendHeartbeat : () -> fail(failure));
                })));
    }

    private void requireUser(View view) {
        try (view) {
            caller.checkToken(view);
            caller.check(view, RequiredPermission.USER);
        }
    }

    /**
     * Terminates the subscribers whose consumer has lost its cursor. A consumer that is waiting for records would not
     * notice otherwise.
     */
    private void rejectFenced() {
        List<SubscriberState> fenced;
        try (View view = context.reads().local()) {
            fenced = subscribers.values().stream()
                    .filter(subscriber -> subscriber.isFenced(view))
                    .toList();
        }
        for (SubscriberState subscriber : fenced) {
            if (remove(subscriber)) {
                reject(subscriber.id(), LogErrors.fenced());
            }
        }
    }

    private void sendHeartbeat() {
        rejectFenced();
        if (!ended && call.isReady()) {
            long sequence = subscriptions.sequence();
            Heartbeat.Builder heartbeat = Heartbeat.newBuilder().setSequence(sequence);
            if (sequence > announcedSequence) {
                subscribers.values().stream()
                        .filter(SubscriberState::isIdle)
                        .forEach(idle -> heartbeat.addIds(idle.id()));
                announcedSequence = sequence;
            }
            call.onNext(FollowResponse.newBuilder().setHeartbeat(heartbeat).build());
        }
        scheduleHeartbeat();
    }

    private void fail(Throwable failure) {
        if (!ended) {
            end();
            context.replies().fail(call, failure);
        }
    }

    private void end() {
        ended = true;
        subscribers.values().forEach(SubscriberState::close);
        subscribers.clear();
        List.copyOf(watches.keySet()).forEach(this::unwatch);
        List.copyOf(jobWatches.keySet()).forEach(this::unwatch);
        due.clear();
    }
}
