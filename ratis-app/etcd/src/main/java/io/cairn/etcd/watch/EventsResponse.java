package io.cairn.etcd.watch;

import io.cairn.api.etcd.WatchResponse;
import io.cairn.etcd.budget.Spool;
import io.cairn.etcd.budget.Spools;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Encodes a watch's events into one message, or into several if they are many and the client accepts fragments. */
final class EventsResponse implements WatchListener.Response {
    private static final byte[] FRAGMENT =
            WatchResponse.newBuilder().setFragment(true).build().toByteArray();

    private final Spools spools;
    private final byte[] head;
    private final boolean previous;
    private final long fragmentBytes;
    private final Consumer<Spool> sink;

    /** They are sent together, since clients cannot tell the fragments of two watches apart. */
    private final List<Spool> fragments = new ArrayList<>(1);

    /**
     * @param head the response without its events
     * @param previous whether events carry the previous value
     * @param fragmentBytes the size that a message with several events stays below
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
        byte[] encoded = event.encoded(previous, WatchMessages::encode);
        if (fragments.isEmpty()) {
            beginFragment();
        } else if (last().size() + FRAGMENT.length + encoded.length >= fragmentBytes) {
            last().write(FRAGMENT);
            // Frees the buffer of a fragment that is in a file.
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
}
