package io.cairn.etcd.watch;

import io.cairn.etcd.watch.Cursor.State;
import io.cairn.etcd.watch.Receiver.Refusal;
import io.cairn.log.MemoryPlan;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.command.RequiredPermission;
import io.cairn.statemachine.store.View;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The pump thread's logic: handles stream requests and advances their cursors each turn. */
final class WatchDispatcher {
    private final Supplier<View> views;
    private final Cursors cursors;
    private final Delivery delivery;
    private final Feed feed;
    private final WatchCatchUp catchUp;
    private final ProgressClock progress;
    private final Map<WatchStream, Long> asked = new LinkedHashMap<>();
    /** The auth state that permissions were last checked against; see {@link View#usersAndRoles}. */
    private @Nullable Object usersAndRoles;

    WatchDispatcher(Supplier<View> views, ProgressClock progress, MemoryPlan memory) {
        this.views = views;
        this.progress = progress;
        this.cursors = new Cursors(memory);
        this.delivery = new Delivery(cursors);
        this.feed = new Feed(cursors, delivery, memory.watchWindowBytes());
        this.catchUp = new WatchCatchUp(cursors, delivery, feed);
    }

    Cursors cursors() {
        return cursors;
    }

    Delivery delivery() {
        return delivery;
    }

    Feed feed() {
        return feed;
    }

    /** Does a bounded amount of work; returns whether more can be done at once. */
    boolean turn() {
        progress.tick(this::tellProgress);
        if (cursors.active() == 0) {
            asked.clear();
            return false;
        }
        try (View view = views.get()) {
            checkRights(view);
            boolean more = feed.advance(view);
            more |= catchUp.turn(view);
            answerProgress();
            return more;
        }
    }

    /** Nanoseconds until the next timed turn, or {@link Long#MAX_VALUE} if there is none. */
    long idleNanos() {
        return progress.nanosToNext();
    }

    void open(WatchStream stream) {
        cursors.open(stream);
    }

    /** Ends watches whose user lost permission, before any later event is delivered. */
    private void checkRights(View view) {
        if (view.usersAndRoles() == usersAndRoles) {
            return;
        }
        usersAndRoles = view.usersAndRoles();
        for (WatchStream stream : cursors.allStreams()) {
            for (Cursor cursor : List.copyOf(stream.cursors().values())) {
                Refusal refusal = cursor.state() == State.ENDED ? null : refuse(stream, cursor.spec(), view);
                if (refusal != null) {
                    cursors.remove(cursor);
                    delivery.tell(stream, to -> to.ended(cursor.id(), refusal, view.revision()));
                }
            }
        }
    }

    private static @Nullable Refusal refuse(WatchStream stream, WatchSpec spec, View view) {
        Outcome.Reason reason = view.denial(stream.user(), RequiredPermission.read(spec.range()));
        if (reason == null) {
            return null;
        }
        return switch (reason) {
            case NO_USER -> Refusal.NO_USER;
            case LOGGED_OUT -> Refusal.LOGGED_OUT;
            default -> Refusal.DENIED;
        };
    }

    void refuse(WatchStream stream, Refusal why) {
        try (View view = views.get()) {
            delivery.tell(stream, to -> to.refused(why, view.revision()));
        }
    }

    void create(WatchStream stream, WatchSpec spec) {
        try (View view = views.get()) {
            Refusal denied = refuse(stream, spec, view);
            Refusal refusal = denied == null ? refuse(spec) : denied;
            Long id = refusal == null ? stream.claimId(spec.id()) : null;
            if (id == null) {
                Refusal why = refusal == null ? Refusal.DUPLICATE_ID : refusal;
                delivery.tell(stream, to -> to.refused(why, view.revision()));
            } else {
                begin(stream, id, spec, view);
            }
        }
    }

    private @Nullable Refusal refuse(WatchSpec spec) {
        if (spec.start() < 0) {
            return Refusal.COMPACTED;
        }
        if (spec.range().isEmpty()) {
            return Refusal.EMPTY_RANGE;
        }
        return cursors.hasSpaceFor(spec) ? null : Refusal.TOO_MANY;
    }

    private void begin(WatchStream stream, long id, WatchSpec spec, View view) {
        long current = view.revision();
        if (cursors.active() == 0) {
            feed.start(current);
        }
        Cursor cursor = cursors.add(stream, id, spec, spec.start() == 0 ? current + 1 : spec.start());
        delivery.tell(stream, to -> to.created(id, current));
        if (stream.isClosed()) {
            return;
        }
        if (cursor.next() < view.compactedRevision()) {
            delivery.tell(stream, to -> to.compacted(id, view.compactedRevision()));
        } else if (cursor.next() > feed.head()) {
            cursors.follow(cursor);
        } else {
            cursors.fallBehind(cursor);
        }
        if (spec.progress() && !stream.isClosed()) {
            progress.add(stream);
        }
    }

    void cancel(WatchStream stream, long id) {
        Cursor cursor = stream.cursors().get(id);
        if (cursor != null) {
            cursors.remove(cursor);
            try (View view = views.get()) {
                delivery.tell(stream, to -> to.canceled(id, view.revision()));
            }
        }
    }

    /** Answered once everything published so far has been delivered. */
    void askProgress(WatchStream stream) {
        try (View view = views.get()) {
            asked.putIfAbsent(stream, view.revision());
        }
    }

    private void answerProgress() {
        for (Iterator<Map.Entry<WatchStream, Long>> all = asked.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<WatchStream, Long> one = all.next();
            boolean decided = feed.head() >= one.getValue();
            if (decided) {
                all.remove();
                if (isCurrent(one.getKey())) {
                    delivery.tell(one.getKey(), to -> to.progressOfAll(feed.head()));
                }
            }
        }
    }

    /** Whether the stream has watches and all of them are caught up. */
    private boolean isCurrent(WatchStream stream) {
        boolean any = false;
        for (Cursor cursor : stream.cursors().values()) {
            if (cursor.state() != State.ENDED) {
                any = true;
                if (!isCurrent(cursor)) {
                    return false;
                }
            }
        }
        return any;
    }

    /** A watch on a future revision is not current: it has not started yet. */
    private boolean isCurrent(Cursor cursor) {
        return cursor.state() == State.FOLLOWING && cursor.next() <= feed.head() + 1;
    }

    private void tellProgress(WatchStream stream) {
        for (Cursor cursor : List.copyOf(stream.cursors().values())) {
            boolean quiet = cursor.spec().progress() && !cursor.wasTold();
            if (quiet && isCurrent(cursor) && stream.receiver().ready()) {
                delivery.tell(stream, to -> to.progress(cursor.id(), feed.head()));
            }
        }
    }

    void resume(WatchStream stream) {
        cursors.resume(stream);
    }

    void close(WatchStream stream) {
        delivery.close(stream);
        asked.remove(stream);
        progress.remove(stream);
    }

    /** Notifies all clients of the shutdown. */
    void stop() {
        for (WatchStream stream : cursors.allStreams()) {
            delivery.tell(stream, Receiver::stopped);
            close(stream);
        }
    }
}
