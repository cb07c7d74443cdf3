package io.cairn.etcd.corruption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.log.peer.PeerCalls.PeerRefusalException;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Operation;
import io.cairn.statemachine.command.Records;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeldViewsTest {
    private final SimulatedTime time = new SimulatedTime();
    private Store store;
    private HeldViews held;
    private long index;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = Store.open(directory, StoreOptions.DEFAULTS);
        held = new HeldViews(store::view, time);
        store.listenToPositions(held::published);
        store.applyConfiguration(
                new Position(1, ++index), new Configuration(List.of(new Participant(1, "h:1", true)), List.of()));
    }

    @AfterEach
    void close() {
        held.close();
        store.close();
    }

    private void append(int entries) {
        for (int i = 0; i < entries; i++) {
            Command append = new Operation.Append("a", Records.of(List.of(Bytes.EMPTY)), 0);
            store.apply(new Position(1, ++index), new Batch(1, 1, 1, index, List.of(append)));
        }
    }

    private long records(long id) throws InterruptedException {
        try (View view = held.take(id, Duration.ZERO)) {
            return view.usage().records();
        }
    }

    private String refusal(long id) {
        return assertThrows(PeerRefusalException.class, () -> records(id)).getMessage();
    }

    @Test
    void shouldGiveTheStateOfAnEarlierOrALaterEntry() throws InterruptedException {
        assertEquals(1, held.hold(1));
        held.hold(2);
        append(2);
        store.advance(new Position(1, ++index));
        append(2);
        held.choose(1, 4);
        held.choose(2, index + HeldViews.VIEWS_MAX);
        append(HeldViews.VIEWS_MAX + 5);

        assertEquals(2, records(1));
        assertEquals(4 + HeldViews.VIEWS_MAX, records(2));
    }

    @Test
    void shouldNeverGiveAnotherState() {
        held.hold(1);
        held.hold(2);
        append(HeldViews.VIEWS_MAX + 1);
        held.choose(1, index - 1);
        held.choose(2, index + 1);

        assertEquals("it is past entry " + (index - 1), refusal(1));
        assertEquals("it has not reached entry " + (index + 1), refusal(2));
    }

    @Test
    void shouldBoundItsHoldsAndReleaseAbandonedOnes() {
        LongStream.range(0, HeldViews.HOLDS_MAX).forEach(held::hold);
        assertThrows(PeerRefusalException.class, () -> held.hold(-1));

        time.advance(HeldViews.LIFETIME);
        append(1);

        assertEquals("it no longer holds the state to compare", refusal(0));
    }
}
