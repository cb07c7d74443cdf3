package io.cairn.consensus.ratis.rpc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.store.batch.Entry;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.logs.Append;
import io.cairn.store.model.Records;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitTimingTest {
    private final SimulatedTime time = new SimulatedTime();
    private final CommitTiming timing = new CommitTiming(time);

    private static Entry appendTo(String log) {
        Command append = new Append(log, Records.of(List.of(Bytes.EMPTY)), 0, 0, "");
        return new Entry(0, List.of(new Batch(1, 1, 1, 1, List.of(Envelope.of(append)))));
    }

    @Test
    void shouldSpeedUpCommitsOnlyForTheLogsOfSubscribers() {
        timing.read(1, List.of("orders/"));
        timing.appended(appendTo("invoices"));
        assertFalse(timing.hasReaders());

        timing.appended(appendTo("orders/1"));
        assertTrue(timing.hasReaders());
    }

    @Test
    void shouldForgetSubscribersThatSendNoHeartbeats() {
        timing.read(1, List.of("orders/"));
        time.advance(Duration.ofSeconds(5));
        timing.appended(appendTo("orders/1"));

        assertFalse(timing.hasReaders());
    }
}
