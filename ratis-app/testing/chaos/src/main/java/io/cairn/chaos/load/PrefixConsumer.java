package io.cairn.chaos.load;

import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Cursor;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Copies the sequence number, log name and position of each record under a prefix to another log, using a named cursor.
 * Several consumers take the cursor from each other, and the copy must still contain each record exactly once.
 */
final class PrefixConsumer implements Actor {
    static final String CURSOR = "copier";

    private static final Duration PACE = Duration.ofMillis(200);
    private static final int RECORDS_MAX = 100;

    /** A consumer that has failed or lost the cursor reacquires it with a chance of one in this many per iteration. */
    private static final int ACQUIRE_ONE_IN = 4;

    private final LogCaller caller;
    private final String prefix;
    private final String copies;
    private final SequenceLedger ledger;
    private final Random random;
    private @Nullable Cursor cursor;
    private @Nullable CairnClient client;

    PrefixConsumer(LogCaller caller, String prefix, String copies, SequenceLedger ledger, Random random) {
        this.caller = caller;
        this.prefix = prefix;
        this.copies = copies;
        this.ledger = ledger;
        this.random = random;
    }

    static String location(LogRecord record) {
        return record.sequence() + " " + record.log() + " " + record.position();
    }

    @Override
    public Duration act() {
        try {
            if (!caller.client().equals(client)) {
                leave();
            }
            if (cursor == null && random.nextInt(ACQUIRE_ONE_IN) == 0) {
                client = caller.client();
                cursor = client.logs(prefix).cursor(CURSOR);
            }
            if (cursor != null) {
                copy(cursor);
            }
        } catch (CairnException e) {
            ledger.failed(e);
            leave();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return PACE;
    }

    private void copy(Cursor from) throws InterruptedException {
        List<LogRecord> records = new ArrayList<>();
        for (Optional<LogRecord> next = from.poll(Duration.ZERO);
                next.isPresent();
                next = records.size() < RECORDS_MAX ? from.poll(Duration.ZERO) : Optional.empty()) {
            records.add(next.get());
            ledger.saw(next.get());
        }
        if (!records.isEmpty()) {
            from.commit(
                    records.get(records.size() - 1),
                    Op.append(
                            copies,
                            records.stream()
                                    .map(PrefixConsumer::location)
                                    .map(Bytes::utf8)
                                    .toList()));
        }
    }

    private void leave() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }

    @Override
    public void close() {
        leave();
        caller.close();
    }
}
