package io.cairn.server.etcd.watch;

import io.cairn.server.etcd.watch.WatchCursor.State;
import io.cairn.store.View;
import io.cairn.store.model.Event;
import io.cairn.store.model.Events;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Delivers events and responses to listeners. If a listener throws, only its own stream is closed. */
final class Delivery {
    private final WatchCursors cursors;
    private final PreviousValues previousValues = new PreviousValues();
    private final LongAdder events = new LongAdder();

    Delivery(WatchCursors cursors) {
        this.cursors = cursors;
    }

    /** Returns the number of events delivered so far to all watches. Thread-safe. */
    long events() {
        return events.sum();
    }

    /** Sends a message to a stream's client. */
    void send(WatchStream stream, Consumer<WatchListener> message) {
        if (stream.isClosed()) {
            return;
        }
        try {
            message.accept(stream.listener());
        } catch (RuntimeException e) {
            abort(stream, e);
        }
    }

    /** Closes a stream that can no longer be written to. */
    void abort(WatchStream stream, RuntimeException cause) {
        if (!stream.isClosed()) {
            close(stream);
            stream.listener().failed(cause);
        }
    }

    /**
     * Delivers a cursor's batch and clears it. If the previous values make the response too large, the delivery stops
     * between two revisions.
     *
     * @param revision the revision for the response's header
     * @param previousAfter the revision up to which events have no previous value
     * @return the first revision that was not delivered, if the delivery ended early
     */
    OptionalLong batch(WatchCursor cursor, View view, long revision, long previousAfter) {
        List<SharedEvent> batch = cursor.batch();
        int sent = 0;
        try (OpenResponse response = new OpenResponse(cursor, view, revision, previousAfter)) {
            while (sent < batch.size() && !response.isFullBefore(batch.get(sent))) {
                response.add(batch.get(sent++));
            }
            OptionalLong rest = sent == batch.size()
                    ? OptionalLong.empty()
                    : OptionalLong.of(batch.get(sent).event().revision());
            cursor.clearBatch();
            response.send();
            return rest;
        }
    }

    /**
     * Delivers a {@linkplain Events.Large large} revision straight from the history, in one pass for many cursors.
     *
     * @param wants whether a cursor needs the revision; called once for each cursor that an event matches, and must not
     *     change the cursor's state
     * @return the cursors that need the revision but were deferred to another pass for lack of memory
     */
    Set<WatchCursor> large(View view, long large, long revision, long previousAfter, Predicate<WatchCursor> wants) {
        try (Pass pass = new Pass(cursor -> new OpenResponse(cursor, view, revision, previousAfter), wants)) {
            view.events(large, pass::add);
            pass.open.values().forEach(OpenResponse::send);
            return pass.deferred;
        }
    }

    /** The responses that one pass over a large revision has open. */
    private final class Pass implements AutoCloseable {
        private final Function<WatchCursor, OpenResponse> begin;
        private final Predicate<WatchCursor> wants;
        private final Set<WatchCursor> visited = new HashSet<>();
        private final Map<WatchCursor, OpenResponse> open = new LinkedHashMap<>();
        private final Set<WatchCursor> deferred = new LinkedHashSet<>();
        private long heapBytes;

        Pass(Function<WatchCursor, OpenResponse> begin, Predicate<WatchCursor> wants) {
            this.begin = begin;
            this.wants = wants;
        }

        void add(Event event) {
            SharedEvent shared = new SharedEvent(event);
            cursors.forEachContaining(event.key(), cursor -> {
                if (cursor.spec().matches(event)) {
                    add(cursor, shared);
                }
            });
        }

        private void add(WatchCursor cursor, SharedEvent event) {
            if (visited.add(cursor) && wants.test(cursor)) {
                open.put(cursor, begin.apply(cursor));
            }
            OpenResponse response = open.get(cursor);
            if (response == null) {
                return;
            }
            heapBytes -= response.heapBytes();
            response.add(event);
            if (heapBytes + response.heapBytes() <= WatchLimits.PASS_BYTES) {
                heapBytes += response.heapBytes();
            } else {
                open.remove(cursor);
                response.close();
                deferred.add(cursor);
            }
        }

        @Override
        public void close() {
            open.values().forEach(OpenResponse::close);
        }
    }

    /**
     * A response under construction. If the listener throws, the stream is not aborted until {@link #send}. Aborting
     * ends the stream's cursors, which must not happen while the caller iterates over them.
     */
    private final class OpenResponse implements AutoCloseable {
        private final WatchCursor cursor;
        private final View view;
        private final long previousAfter;
        private WatchListener.@Nullable Response response;
        private @Nullable RuntimeException failure;
        private long count;
        private long eventBytes;
        private long previousBytes;
        private long lastRevision;

        OpenResponse(WatchCursor cursor, View view, long revision, long previousAfter) {
            this.cursor = cursor;
            this.view = view;
            this.previousAfter = previousAfter;
            try {
                response = cursor.stream().listener().events(cursor.id(), revision, cursor.spec());
            } catch (RuntimeException e) {
                failure = e;
            }
        }

        /** Returns the approximate number of bytes of this response that the listener cannot move to disk. */
        long heapBytes() {
            return Math.min(
                    WatchLimits.RESPONSE_BUFFER_BYTES, count * WatchLimits.EVENT_BYTES + eventBytes + previousBytes);
        }

        boolean isFullBefore(SharedEvent next) {
            return previousBytes >= WatchLimits.COLLECTED_BYTES_GOAL
                    && next.event().revision() != lastRevision;
        }

        void add(SharedEvent event) {
            if (response == null) {
                return;
            }
            if (cursor.spec().previous()) {
                previousValues.load(event, view, previousAfter);
                previousBytes += event.previousBytes();
            }
            lastRevision = event.event().revision();
            count++;
            eventBytes += event.bytes();
            try {
                response.add(event);
            } catch (RuntimeException e) {
                failure = e;
                close();
            }
        }

        void send() {
            WatchListener.Response complete = response;
            if (complete != null) {
                Delivery.this.send(cursor.stream(), to -> complete.send());
                cursor.markNotified();
                events.add(count);
            } else if (failure != null) {
                abort(cursor.stream(), failure);
            }
        }

        @Override
        public void close() {
            if (response != null) {
                response.close();
                response = null;
            }
        }
    }

    /** Cancels a watch because events that it needs were compacted. */
    void compacted(WatchCursor cursor, long compactedRevision) {
        if (cursor.state() != State.ENDED) {
            cursors.end(cursor);
            Delivery.this.send(cursor.stream(), to -> to.compacted(cursor.id(), compactedRevision));
        }
    }

    void close(WatchStream stream) {
        stream.markClosed();
        cursors.removeAll(stream);
    }
}
