package io.cairn.server.etcd.watch;

import com.google.protobuf.CodedOutputStream;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.server.budget.Spool;
import io.cairn.server.budget.Spools;
import io.cairn.server.etcd.kv.KvResponses;
import io.cairn.store.model.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a watch's events into one message, or into several if the events are too large for one message and the client
 * accepts fragments.
 */
final class EventsResponse implements WatchListener.Response {
    private static final byte[] FRAGMENT =
            WatchResponse.newBuilder().setFragment(true).build().toByteArray();

    private final Spools spools;
    private final byte[] head;
    private final boolean previous;
    private final long fragmentBytes;
    private final Consumer<Spool> sink;

    /**
     * The encoded fragments of the response. They are sent together, since clients cannot tell the fragments of two
     * watches apart.
     */
    private final List<Spool> fragments = new ArrayList<>(1);

    /**
     * @param head the response without its events
     * @param previous whether events carry the previous value
     * @param fragmentBytes the size limit of a fragment, which only a fragment with a single event may reach
     */
    EventsResponse(Spools spools, WatchResponse head, boolean previous, long fragmentBytes, Consumer<Spool> sink) {
        this.spools = spools;
        this.head = head.toByteArray();
        this.previous = previous;
        this.fragmentBytes = fragmentBytes;
        this.sink = sink;
    }

    @Override
    public void add(SharedEvent event) {
        byte[] encoded = event.encoded(previous, EventsResponse::encode);
        if (fragments.isEmpty()) {
            beginFragment();
        } else if (last().size() + FRAGMENT.length + encoded.length >= fragmentBytes) {
            last().write(FRAGMENT);
            // Opening and closing a reader frees the buffer of a fragment that is in a file.
            last().open().close();
            beginFragment();
        }
        last().write(encoded);
    }

    private void beginFragment() {
        fragments.add(spools.create());
        last().write(head);
    }

    private Spool last() {
        return fragments.get(fragments.size() - 1);
    }

    @Override
    public void send() {
        fragments.forEach(sink);
    }

    @Override
    public void close() {
        fragments.forEach(Spool::close);
    }

    /** Encodes the event as a field of a response. */
    private static byte[] encode(io.cairn.store.model.Event event, @Nullable KeyValue previous) {
        Event.Builder message = Event.newBuilder()
                .setType(event.deleted() ? Event.EventType.DELETE : Event.EventType.PUT)
                .setKv(KvResponses.keyValue(event.kv()));
        if (previous != null) {
            message.setPrevKv(KvResponses.keyValue(previous));
        }
        Event built = message.build();
        byte[] bytes = new byte[CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, built)];
        try {
            CodedOutputStream.newInstance(bytes).writeMessage(WatchResponse.EVENTS_FIELD_NUMBER, built);
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        return bytes;
    }
}
