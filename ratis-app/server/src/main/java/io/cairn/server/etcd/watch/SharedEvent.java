package io.cairn.server.etcd.watch;

import io.cairn.store.model.Event;
import io.cairn.store.model.KeyValue;
import org.jspecify.annotations.Nullable;

/** An event shared by many watches, with its cached encodings. Pump thread only. */
public final class SharedEvent {
    /** Serializes an event. */
    @FunctionalInterface
    public interface Encoder {
        byte[] encode(Event event, @Nullable KeyValue previous);
    }

    private final Event event;
    private @Nullable KeyValue previous;
    private boolean previousLoaded;
    private byte @Nullable [] plain;
    private byte @Nullable [] complete;

    SharedEvent(Event event) {
        this.event = event;
    }

    public Event event() {
        return event;
    }

    boolean lacksPrevious() {
        return !previousLoaded;
    }

    void previous(@Nullable KeyValue loaded) {
        previous = loaded;
        previousLoaded = true;
    }

    void forgetPrevious() {
        previous = null;
        previousLoaded = false;
        complete = null;
    }

    /** Returns a shared array, which must not be modified. */
    public byte[] encoded(boolean withPrevious, Encoder encoder) {
        byte[] known = withPrevious ? complete : plain;
        if (known == null) {
            known = encoder.encode(event, withPrevious ? previous : null);
            if (withPrevious) {
                complete = known;
            } else {
                plain = known;
            }
        }
        return known;
    }

    /** Returns the combined size of key and value. */
    int bytes() {
        return event.key().length() + event.kv().value().length();
    }

    /** Returns the size of the previous value, if it has been loaded. */
    int previousBytes() {
        return previous == null ? 0 : previous.value().length();
    }
}
