package io.cairn.server.etcd.concurrency;

import io.cairn.api.etcd.election.LeaderResponse;
import io.cairn.common.Bytes;
import io.cairn.server.etcd.watch.WatchPump;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.Event;
import io.cairn.store.model.KeyValue;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Streams an election's successive leaders and their values to one client. While the client is not reading, the watch
 * stalls and values may be skipped.
 */
final class ElectionObserver {

    private final ServerCallStreamObserver<LeaderResponse> call;
    private final Elections elections;
    private final Bytes name;
    private final WatchPump pump;
    private final ServiceContext context;
    private final Executor replier;
    private final AtomicReference<KeyWatch.@Nullable Open> watch = new AtomicReference<>();
    private volatile boolean ended;

    ElectionObserver(
            ServerCallStreamObserver<LeaderResponse> call,
            Elections elections,
            Bytes name,
            WatchPump pump,
            ServiceContext context) {
        this.call = call;
        this.elections = elections;
        this.name = name;
        this.pump = pump;
        this.context = context;
        this.replier = context.replies().replier();
    }

    void begin() {
        call.setOnCancelHandler(this::end);
        // The server may also close the call, when the cluster has no leader.
        call.setOnCloseHandler(this::end);
        call.setOnReadyHandler(() -> {
            KeyWatch.Open open = watch.get();
            if (open != null) {
                open.stream().ready(() -> {});
            }
        });
        next();
    }

    private void next() {
        elections.leader(name).whenComplete((found, failure) -> {
            if (failure != null) {
                fail(failure);
            } else if (!ended) {
                follow(found);
            }
        });
    }

    private void follow(Candidates.Found found) {
        KeyValue leader = found.kv();
        long from = found.revision() + 1;
        if (leader == null) {
            // The first candidate becomes leader; look it up once it appears.
            watch(event -> true, Candidates.of(name).range(), from);
        } else {
            send(found.revision(), leader);
            watch(this::isLast, KeyRange.single(leader.key()), from);
        }
    }

    private void watch(Predicate<Event> last, KeyRange range, long from) {
        KeyWatch.Open open = KeyWatch.open(pump, elections.queue().caller(), range, from, last, call::isReady);
        watch.set(open);
        // The call may have become ready after the watch stalled but before the ready handler could reach the watch.
        open.stream().ready(() -> {});
        open.done().whenComplete((done, failure) -> {
            if (failure != null) {
                fail(failure);
            } else if (!ended) {
                next();
            }
        });
        if (ended) {
            end();
        }
    }

    /** Sends a put of the leader's key as an update. Returns true for a delete, which changes the leader. */
    private boolean isLast(Event event) {
        if (!event.deleted()) {
            send(event.revision(), event.kv());
        }
        return event.deleted();
    }

    private void send(long revision, KeyValue leader) {
        LeaderResponse response = ElectionService.response(context, revision, leader);
        replier.execute(() -> {
            if (!ended) {
                call.onNext(response);
            }
        });
    }

    private void fail(Throwable failure) {
        replier.execute(() -> context.replies().fail(new UntypedCall<>(call), failure));
    }

    private void end() {
        ended = true;
        KeyWatch.Open open = watch.get();
        if (open != null) {
            open.end();
        }
    }
}
