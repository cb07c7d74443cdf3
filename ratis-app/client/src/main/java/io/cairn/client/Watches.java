package io.cairn.client;

import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.Event.EventType;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.client.internal.Connections;
import io.cairn.client.internal.NonBlocking;
import io.cairn.client.internal.Wire;
import java.util.List;
import java.util.Optional;

/** Streams of changes to keys. */
public final class Watches {
    private final Connections connections;

    Watches(Connections connections) {
        this.connections = connections;
    }

    /**
     * Receives the events of a watch. Called by one thread at a time, like the callbacks of {@link Kv.Async}, so it may block and call the client. The next events arrive only after it returns.
     */
    public interface WatchListener {
        /** Called with changes. All changes of one revision come in one call. */
        void events(WatchEvents events);

        /**
         * Called once if the watch ends without being closed.
         *
         * @param why the reason; its kind is COMPACTED if events that the watch still needed are gone, and CANCELLED if
         *     the client was closed
         */
        void ended(CairnException why);
    }

    /**
     * Changes in the order of their revisions.
     *
     * @param events the events; never empty
     */
    public record WatchEvents(Header header, List<WatchEvent> events) {
        public WatchEvents {
            events = List.copyOf(events);
        }

        /** The revision at which to resume a watch after these events. */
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
     * @param deleted false for a put
     * @param kv the key after the change; for a deleted key, only the key and the modification revision are set
     * @param previous the key before the change, if requested and not compacted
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
     * Starts a watch. When its connection breaks, it continues on another endpoint without missing an event, until it
     * is closed or the cluster ends it.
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
     * Starts a pull-based stream of changes; with {@link KeyRange#all()}, a stream of all committed changes. Persist
     * {@link WatchEvents#nextRevision()} together with the result of processing them, and resume there after a restart.
     */
    public ChangeStream tail(KeyRange range, WatchOptions options) {
        return new ChangeStream(this, range, options).open();
    }

    Watch pulled(KeyRange range, WatchOptions options, WatchListener listener) {
        return new Watch(connections, options.request(range), own -> listener);
    }
}
