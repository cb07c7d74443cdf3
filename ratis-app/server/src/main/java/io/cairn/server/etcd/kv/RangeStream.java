package io.cairn.server.etcd.kv;

import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RangeStreamResponse;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Workers.Lane;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.keys.Range;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PageRequest;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Streams a range in chunks, all at the starting revision. Each chunk is read after the previous one was sent, from a
 * view that is closed before sending. A stalled client therefore costs only this object and at most one chunk, and does
 * not block compaction. If compaction overtakes the stream, the stream fails.
 */
final class RangeStream {
    /**
     * The key limit of the first chunk. It is small, so that the first chunk arrives quickly. The limit doubles with
     * each further chunk.
     */
    private static final int FIRST_KEYS = 10;

    /** The target size of a chunk in bytes. A chunk ends with the key that brings it to this size. */
    private static final long CHUNK_BYTES = 3 << 19;

    private static final int MAX_KEYS = 1 << 16;

    private final ServiceContext context;
    private final Caller caller;
    private final Replies replies;
    private final Range range;
    private final ServerCallStreamObserver<RangeStreamResponse> call;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile boolean open;
    private KeyRange rest;
    private long at;
    private long headerRevision;
    private long sent;
    private int keys = FIRST_KEYS;

    RangeStream(
            ServiceContext context, Caller caller, Range range, ServerCallStreamObserver<RangeStreamResponse> call) {
        this.context = context;
        this.caller = caller;
        this.replies = context.replies();
        this.range = range;
        this.rest = range.range();
        this.call = call;
    }

    /** Returns the reason why an otherwise valid range request cannot be streamed, or null if it can. */
    static @Nullable Status check(RangeRequest request) {
        boolean ascending = request.getSortOrder() == RangeRequest.SortOrder.ASCEND
                && request.getSortTarget() == RangeRequest.SortTarget.KEY;
        // Without a sort order, results are in key order regardless of the sort target.
        if (!ascending && request.getSortOrder() != RangeRequest.SortOrder.NONE) {
            return Status.UNIMPLEMENTED.withDescription("RangeStream does not support custom sort orders");
        }
        boolean filtered = request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
        return filtered ? Status.UNIMPLEMENTED.withDescription("RangeStream does not support revision filters") : null;
    }

    /** Takes the stream's revision from the given view and starts sending. The chunks are read from later views. */
    void begin(CompletableFuture<View> source) {
        source.whenComplete((view, error) -> {
            if (error != null) {
                replies.fail(call, error);
                return;
            }
            try (view) {
                headerRevision = view.revision();
            }
            at = range.revision() <= 0 ? headerRevision : range.revision();
            open = true;
            ready();
        });
    }

    /** Signals that the client can accept more. Thread-safe; never blocks. */
    void ready() {
        if (open && running.compareAndSet(false, true)) {
            replies.execute(replies.lane(Lane.LARGE, caller.client()), call, this::step);
        }
    }

    /** Sends one chunk, then requeues so that other reads can run. */
    private void step() {
        if (call.isReady()) {
            send();
        }
        running.set(false);
        // The client may have become ready after the check above, and no further signal would come.
        if (call.isReady()) {
            ready();
        }
    }

    private void send() {
        long left = range.limit() <= 0 ? Long.MAX_VALUE : range.limit() - sent;
        RangeResponse.Builder chunk = RangeResponse.newBuilder();
        try (View view = context.reads().local()) {
            caller.check(view, new RequiredPermission.Execute(range));
            int wanted = (int) Math.min(keys, left);
            Outcome.Range page = (Outcome.Range)
                    Replies.accepted(view.page(new PageRequest(rest, at, wanted, CHUNK_BYTES, range.keysOnly())));
            List<KeyValue> kvs = page.kvs();
            kvs.forEach(kv -> chunk.addKvs(KvResponses.keyValue(kv)));
            sent += kvs.size();
            if (page.more()) {
                rest = new KeyRange(kvs.get(kvs.size() - 1).key().next(), rest.end());
            }
            boolean cut = page.more() && kvs.size() == left;
            open = page.more() && !cut;
            if (!open) {
                chunk.setHeader(context.header(headerRevision)).setMore(cut).setCount(sent + (cut ? count(view) : 0));
            }
            keys = kvs.size() == wanted ? Math.min(MAX_KEYS, 2 * keys) : Math.max(1, kvs.size());
        }
        call.onNext(RangeStreamResponse.newBuilder().setRangeResponse(chunk).build());
        if (!open) {
            call.onCompleted();
        }
    }

    private long count(View view) {
        Range remaining = new Range(rest, 0, at, Range.Order.NONE, Range.Target.KEY, false, true, 0, 0, 0, 0);
        return ((Outcome.Range) Replies.accepted(view.range(remaining))).count();
    }
}
