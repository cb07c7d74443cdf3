package io.cairn.store.snapshot;

import io.cairn.store.snapshot.SnapshotStore.Pin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks snapshots and their pins. A pin keeps a snapshot from being deleted. Lock-free, with a single writer; any
 * thread may read and pin.
 */
final class SnapshotIndex {
    private volatile State state = new State(List.of(), List.of());

    List<Snapshot> list() {
        return state.list;
    }

    @Nullable
    Snapshot newest() {
        List<Snapshot> list = state.list;
        return list.isEmpty() ? null : list.get(0);
    }

    void add(Snapshot snapshot) {
        List<Slot> slots = new ArrayList<>(state.slots);
        slots.add(new Slot(snapshot));
        slots.sort(Comparator.comparing((Slot slot) -> slot.snapshot.lastIncluded())
                .reversed());
        state = State.of(slots);
    }

    void remove(Snapshot snapshot) {
        state = State.of(state.slots.stream()
                .filter(slot -> !slot.snapshot.equals(snapshot))
                .toList());
    }

    /** @return null if the snapshot is no longer listed */
    @Nullable
    Pin pin(Snapshot snapshot) {
        for (Slot slot : state.slots) {
            if (slot.snapshot.equals(snapshot)) {
                return slot.pin();
            }
        }
        return null;
    }

    /** Removes and returns the unpinned snapshots beyond the newest {@code keep}. They can no longer be pinned. */
    List<Snapshot> takeAllBut(int keep) {
        List<Slot> kept = new ArrayList<>();
        List<Snapshot> taken = new ArrayList<>();
        for (Slot slot : state.slots) {
            if (kept.size() < keep || !slot.take()) {
                kept.add(slot);
            } else {
                taken.add(slot.snapshot);
            }
        }
        state = State.of(kept);
        return taken;
    }

    /** The snapshots, newest first. The list that callers see is built once per change. */
    private record State(List<Slot> slots, List<Snapshot> list) {
        static State of(List<Slot> slots) {
            return new State(
                    List.copyOf(slots),
                    slots.stream().map(slot -> slot.snapshot).toList());
        }
    }

    /** One snapshot with the number of its pins. */
    static final class Slot {
        /** The pin count of a snapshot that is being deleted and can no longer be pinned. */
        private static final int TAKEN = -1;

        private final Snapshot snapshot;
        private final AtomicInteger pins = new AtomicInteger();

        Slot(Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Nullable
        Pin pin() {
            int before = pins.getAndUpdate(count -> count == TAKEN ? TAKEN : count + 1);
            return before == TAKEN ? null : new Pin(snapshot, pins::decrementAndGet);
        }

        boolean take() {
            return pins.compareAndSet(0, TAKEN);
        }
    }
}
