package io.cairn.store.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.cairn.common.Bytes;
import io.cairn.store.Fixture;
import io.cairn.store.PinnedView;
import io.cairn.store.keys.KeyOverlay;
import io.cairn.store.keys.KeyWrites;
import io.cairn.store.row.Family;
import io.cairn.store.state.Overlay;
import io.cairn.store.state.State;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowChangesTest {
    private static final int KEYS = 8;
    private static final int KEY_BYTES = 1 << 20;

    /** The entry's memory budget has no room for copies, and a key of zeros is twice as long in the index. */
    @Test
    void shouldNotCopyTheKeysOfAnEntry(@TempDir Path directory) throws IOException {
        try (Fixture fixture = new Fixture(directory);
                PinnedView view = (PinnedView) fixture.store.view()) {
            KeyOverlay entry = new Overlay(new State(view.keys())).keys();
            for (int i = 0; i < KEYS; i++) {
                entry.delete(Bytes.unsafeWrap(new byte[KEY_BYTES + i]), 0);
            }
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            RowChanges changes = new RowChanges(null);
            KeyWrites.track(entry, changes);
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;

            assertTrue(allocated < KEY_BYTES, allocated + " bytes");
            assertEquals(KEYS, changes.added(Family.INDEX).size());
        }
    }
}
