package io.cairn.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.snapshot.Manifest;
import io.cairn.store.snapshot.SnapshotStore.Pin;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the atomic step that resolves a race between pinning and retiring a snapshot. */
final class SnapshotIndexTest {
    private final Snapshot snapshot = new Snapshot(Path.of("none"), new Manifest(Samples.info(1, 1), List.of()));

    @Test
    void shouldGiveNoPinOnceTaken() {
        SnapshotIndex.Slot slot = new SnapshotIndex.Slot(snapshot);
        assertTrue(slot.take());
        assertNull(slot.pin());
        assertNull(slot.pin());
        assertFalse(slot.take());
    }

    @Test
    void shouldNotBeTakenWhilePinned() {
        SnapshotIndex.Slot slot = new SnapshotIndex.Slot(snapshot);
        Pin first = Objects.requireNonNull(slot.pin());
        Pin second = Objects.requireNonNull(slot.pin());
        first.close();
        first.close();
        assertFalse(slot.take());
        second.close();
        assertTrue(slot.take());
    }
}
