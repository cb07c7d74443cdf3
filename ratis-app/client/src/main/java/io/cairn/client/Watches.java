package io.cairn.client;

import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.Event.EventType;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.client.internal.Connections;
import io.cairn.client.internal.NonBlocking;
import io.cairn.client.internal.Wire;
import java.util.List;
import java.util.Optional;

/**
 * Watches keys for changes. {@link #start} pushes the changes to a listener, and {@link #tail} returns a stream from
 * which the application pulls them. Thread-safe.
 *
 * <pre>{@code
 * Watch watch = client.watches().start(KeyRange.prefix("config/"), WatchOptions.DEFAULTS, new WatchListener() {
 *     public void events(WatchEvents batch) { batch.events().forEach(System.out::println); }
 *     public void ended(CairnException why) { log.error("the watch failed", why); }
 * });
 * }</pre>
 */
public final class Watches {
    private final Connections connections;

    Watches(Connections connections) {
        this.connections = connections;
    }

    /**
     * A listener for the events of a watch. One thread at a time calls the listener, under the same rules as the
     * callbacks of {@link Kv.Async}, so the listener may block and call the client. The next events arrive only after
     * the listener has returned.
     */
    public interface WatchListener {
        /** Called with the next changes. All changes of one revision arrive in the same call. */
        void events(WatchEvents events);

        /**
         * Called once if the watch terminates without being closed by the application.
         *
         * @param why the reason. Its kind is COMPACTED if undelivered events were compacted, and CANCELLED if the
         *     client was closed or {@link #events} threw an exception.
         */
        void ended(CairnException why);
    }

    /**
     * A batch of changes, in revision order.
     *
     * @param events the events. The list is never empty.
     */
    public record WatchEvents(Header header, List<WatchEvent> events) {
        public WatchEvents {
            events = List.copyOf(events);
        }

        /** Returns the revision at which to resume a watch after these events. */
        public long nextRevision() {
            return events.get(events.size() - 1).kv().modRevision() + 1;
        }

        static WatchEvents of(WatchResponse wire) {
            return new WatchEvents(
                    Wire.header(wire.getHeader()),
                    wire.getEventsList().stream().map(WatchEvent::of).toList());
        }
    }

    /**
     * A put or delete of one key.
     *
     * @param deleted true for a delete, false for a put
     * @param kv the key after the change. For a delete, only the key and the modification revision are set.
     * @param previous the key before the change, if it was requested and is not compacted
     */
    public record WatchEvent(boolean deleted, KeyValue kv, Optional<KeyValue> previous) {
        private static WatchEvent of(Event wire) {
            return new WatchEvent(
                    wire.getType() == EventType.DELETE,
                    KeyValue.of(wire.getKv()),
                    wire.hasPrevKv() ? Optional.of(KeyValue.of(wire.getPrevKv())) : Optional.empty());
        }
    }

    /**
     * Starts a watch that passes changes to a listener. If the connection breaks, the watch resumes on another endpoint
     * without missing an event. The watch runs until the application closes it or the cluster cancels it.
     */
    public Watch start(KeyRange range, WatchOptions options, WatchListener listener) {
        Watch watch = new Watch(
                connections,
                options.request(range),
                own -> new WatchCallbacks(
                        own, listener, listener instanceof NonBlocking ? Runnable::run : connections.callbacks()));
        watch.open();
        return watch;
    }

    /**
     * Opens a pull-based stream of changes. With {@link KeyRange#all()}, the stream contains all committed changes to
     * keys. Store {@link WatchEvents#nextRevision()} together with the result of processing the events. After a
     * restart, start a new stream at the stored revision.
     */
    public ChangeStream tail(KeyRange range, WatchOptions options) {
        return new ChangeStream(this, range, options).open();
    }

    Watch pulled(KeyRange range, WatchOptions options, WatchListener listener) {
        return new Watch(connections, options.request(range), own -> listener);
    }
}
