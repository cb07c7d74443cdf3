package io.cairn.server.logs;

import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ResponseWriter;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import io.cairn.store.logs.LogReader;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of one subscriber of a {@link FollowCall}, which never calls these methods concurrently.
 *
 * <p>A subscriber starts from a linearizable view, so a lagging peer never rejects a position that another peer has
 * returned. After that, local views are sufficient, because records never change.
 */
final class SubscriberState {
    /** The ID of a subscriber that sends no acknowledgements, and whose failure terminates the whole call. */
    static final long SOLE = 0;

    /**
     * The number of bytes that may be sent before the next acknowledgement is required. Acknowledging each small page
     * would cost as much as sending it.
     */
    static final int WINDOW_BYTES = 16 << 10;

    private final FollowRequest created;
    private final long id;
    private final LogSelector logs;
    private final Subscriptions.Subscription subscription;
    private final PageWindow unacknowledged;

    /** The read position, or null until the subscriber has started. */
    private @Nullable Bookmark bookmark;

    private boolean announced;

    /** Whether the last response that was sent has promised another one. */
    private boolean announcedBehind;

    private boolean atEnd;
    private long bytesInWindow;
    private long recordsLeft;

    SubscriberState(FollowRequest created, LogSelector logs, Subscriptions.Subscription subscription) {
        this.created = created;
        this.id = created.getId();
        this.logs = logs;
        this.subscription = subscription;
        this.unacknowledged = new PageWindow(created.getPagesAhead());
        this.recordsLeft = created.getLimit() > 0 ? created.getLimit() : Long.MAX_VALUE;
    }

    long id() {
        return id;
    }

    void begin(Bookmark start) {
        bookmark = start;
    }

    void acknowledge() {
        unacknowledged.acknowledge();
    }

    /** Returns whether the subscriber has been sent all its records, according to its subscription. */
    boolean isIdle() {
        return atEnd && subscription.isQuiet();
    }

    /**
     * Returns whether the subscriber reads for a cursor that its consumer has lost. The view must not be older than the
     * one in which the subscriber started.
     */
    boolean isFenced(View view) {
        return bookmark != null
                && !created.getCursor().isEmpty()
                && !view.logs().hasEpoch(new CursorId(logs, created.getCursor()), created.getEpoch());
    }

    /** Returns whether {@link #next} has work to do. */
    boolean isDue() {
        return bookmark != null && recordsLeft > 0 && !unacknowledged.isFull() && !isIdle();
    }

    /** Writes the next response, and returns whether it is worth sending. Throws if the subscriber has failed. */
    boolean next(ServiceContext context, Caller caller, ResponseWriter out) {
        long quiet = subscription.rearm();
        Bookmark from = Objects.requireNonNull(bookmark);
        // A large page must stay in memory, where shared arrays can take twice its size.
        long pageBytes = Math.min(
                Integer.toUnsignedLong(created.getPageBytes()),
                context.replies().spools().memoryBytesOfOne() / 2);
        RecordPage page = new RecordPage(created.getCreate(), recordsLeft, pageBytes, _ -> {}, out)
                .notBefore(Math.max(
                        created.getCreate().getSinceMs(), created.getCreate().getNotBeforeMs()));
        Bookmark reached;
        try (View view = context.reads().local()) {
            caller.check(view, LogRequests.toRead(logs));
            LogReader reader = view.logs().reader(logs, created.getCreate().getTag());
            reached = reader.read(resumption(view, atEnd ? from.advancedTo(quiet) : from), page);
            atEnd = reached.after() >= reader.end();
        }
        bookmark = reached;
        recordsLeft -= page.records();
        bytesInWindow += out.finish().size();
        boolean continues = created.getWindowed() && bytesInWindow < WINDOW_BYTES;
        out.merge(FollowResponse.newBuilder()
                .setId(id)
                .setContinues(continues)
                .setBehind(!atEnd)
                .setAfter(reached.after())
                .setChecked(reached.checked())
                .setClusterId(context.peer().clusterId())
                .build());
        boolean shouldSend = !announced || !page.isEmpty() || announcedBehind && atEnd;
        announced = true;
        announcedBehind = shouldSend ? !atEnd : announcedBehind;
        if (id != SOLE && !page.isEmpty() && !continues) {
            unacknowledged.sent(bytesInWindow);
            bytesInWindow = 0;
        }
        return shouldSend;
    }

    private Bookmark resumption(View view, Bookmark from) {
        return created.getCursor().isEmpty() || created.getCreate().getTag().isEmpty()
                ? from
                : view.logs().pastOtherRemovals(new CursorId(logs, created.getCursor()), created.getEpoch(), from);
    }

    void close() {
        subscription.close();
    }
}
