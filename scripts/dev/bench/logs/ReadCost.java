import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.common.Bytes;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares the time per record of reading a short and a long log from the start. Arguments: an endpoint, and the number
 * of records of the long log. Prints nanoseconds per record: short, long.
 */
final class ReadCost {
    private static final int SHORT_RECORDS = 10_000;

    /** Ten million of them are written in seconds, and are still many times a peer's cache. */
    private static final int RECORD_BYTES = 64;

    private static final int BATCH_RECORDS = 10_000;
    private static final int ROUNDS = 2;

    public static void main(String[] args) {
        long records = Long.parseLong(args[1]);
        try (CairnClient client = CairnClient.connect(args[0])) {
            Log shortLog = filled(client.log("bench-short"), SHORT_RECORDS);
            Log longLog = filled(client.log("bench-long"), records);
            long shortNanos = 0;
            long longNanos = 0;
            // Round 0 warms both JVMs.
            for (int round = 0; round <= ROUNDS; round++) {
                long shortRound = nanosToRead(shortLog, records);
                long longRound = nanosToRead(longLog, records);
                if (round > 0) {
                    shortNanos += shortRound;
                    longNanos += longRound;
                }
            }
            System.out.println(shortNanos / ROUNDS / records + " " + longNanos / ROUNDS / records);
        }
    }

    private static Log filled(Log log, long records) {
        for (long written = 0; written < records; written += BATCH_RECORDS) {
            List<Bytes> batch = Stream.generate(() -> Bytes.unsafeWrap(LogLoad.record(RECORD_BYTES)))
                    .limit(BATCH_RECORDS)
                    .toList();
            log.append(batch);
        }
        return log;
    }

    /** Reads the whole log as often as it takes to see this many records. */
    private static long nanosToRead(Log log, long records) {
        long start = System.nanoTime();
        for (long read = 0; read < records; ) {
            read += log.read(Start.position(1)).mapToLong(entry -> entry.value().length()).sum() / RECORD_BYTES;
        }
        return System.nanoTime() - start;
    }
}
