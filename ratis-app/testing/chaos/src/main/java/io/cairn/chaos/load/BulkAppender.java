package io.cairn.chaos.load;

import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.CairnException;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Appends incompressible records in bulk to a log with retention, so that faults also affect blob files. These
 * records would bloat the history, so they are not recorded. Instead, each record begins with the seed of its contents
 * and is verified when it is read back.
 */
final class BulkAppender implements Actor {
    private static final Duration PACE = Duration.ofMillis(700);
    private static final int RECORD_BYTES = 16 << 10;

    /** The number of records per append. It is large enough for the append to span several chunks. */
    private static final int RECORDS_PER_APPEND = 9;

    private static final int RECORDS_RETAINED = 100;

    private final LogCaller caller;
    private final String name;
    private final Random random;
    private boolean retains;

    BulkAppender(LogCaller caller, String log, Random random) {
        this.caller = caller;
        this.name = log;
        this.random = random;
    }

    @Override
    public Duration act() {
        Log log = caller.client().log(name);
        try {
            if (!retains) {
                log.retain(Log.Retention.NONE.records(RECORDS_RETAINED));
                retains = true;
            }
            log.append(Stream.generate(() -> record(random.nextLong()))
                    .limit(RECORDS_PER_APPEND)
                    .toList());
            log.read(Start.OLDEST).limit(RECORDS_PER_APPEND).forEach(this::check);
        } catch (CairnException expectedDuringFaults) {
            // The other log clients check availability.
        }
        return PACE;
    }

    private void check(LogRecord read) {
        if (!read.value()
                .equals(record(ByteBuffer.wrap(read.value().unsafeArray()).getLong()))) {
            throw new IllegalStateException(
                    "position " + read.position() + " of " + name + " is not what was appended");
        }
    }

    private static Bytes record(long seed) {
        byte[] record = new byte[RECORD_BYTES];
        new Random(seed).nextBytes(record);
        return Bytes.unsafeWrap(ByteBuffer.wrap(record).putLong(seed).array());
    }

    @Override
    public void close() {
        caller.close();
    }
}
