package io.cairn.server.integrity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.server.rpc.FakePeer;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalCheckTest {
    private final SimulatedTime time = new SimulatedTime();

    @TempDir
    private Path directory;

    private LocalCheck check(Store store, View view) {
        return new LocalCheck(view, store, new FakePeer(), time);
    }

    private void assertGivesUp(Store store, Duration after, String reason) {
        View view = store.view();
        LocalCheck check = check(store, view);
        time.advance(after.plusSeconds(1));
        assertEquals(
                reason, assertThrows(CancellationException.class, check::read).getMessage());
        assertThrows(IllegalStateException.class, view::stateHash, "the view is closed");
    }

    @Test
    void shouldBoundTheLifeOfThePinnedState() throws IOException {
        try (Store store = Store.open(directory, StoreOptions.DEFAULTS)) {
            assertGivesUp(store, LocalCheck.PIN_MAX, "hashing took more than 6 hours");

            LocalCheck slow = check(store, store.view());
            time.advance(LocalCheck.PIN_WITHOUT_SPACE_MAX.multipliedBy(2));
            assertTrue(slow.found(slow.read().hash()));

            store.applyConfiguration(
                    new EntryId(1, 1),
                    new Configuration(List.of(new Configuration.Participant(1, "n1:2380", true)), List.of()));
            SetAlarm full = new SetAlarm(new Alarm(1, Alarm.Type.NOSPACE, true), true);
            store.apply(new EntryId(1, 2), new Batch(1, 1, 1, 1, List.of(Envelope.of(full))));
            assertGivesUp(store, LocalCheck.PIN_WITHOUT_SPACE_MAX, "the cluster is out of space");
        }
    }
}
