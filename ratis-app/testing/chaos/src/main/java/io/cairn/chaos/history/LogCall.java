package io.cairn.chaos.history;

import io.cairn.client.CairnException.Applied;
import java.util.List;

/**
 * A call of the Java client, with its retries, that concerns a log. The state machine keeps a journal of its commands
 * and timers, so a command counts as an append to that log, and a query as asking for its end.
 */
public sealed interface LogCall extends HistoryEntry {
    /** Begins the keys that these calls write: locks, which have leases, and the keys that go with guarded appends. */
    String KEYS = "logs/";

    String log();

    long called();

    long returned();

    /**
     * @param records no other call has one of them
     * @param expected the position that was required, or 0
     * @param calledMillis the correct time of the call, since the epoch
     */
    record Append(
            String log,
            int client,
            Way way,
            List<String> records,
            long expected,
            Ending ending,
            long calledMillis,
            long called,
            long returned)
            implements LogCall {
        public Append {
            records = List.copyOf(records);
        }

        /** How the records were sent. */
        public enum Way {
            SINGLE,
            /** Without waiting for the previous one, so that the client batches them. */
            QUEUED,
            BATCH,
            AT_POSITION,
            /** Under a lock's guard, with a key that is named as the record and holds the lock's key. */
            GUARDED,
            COMMAND,
            /** A command without a session or retries, sent on one connection before the previous one has returned. */
            PIPELINED,
            /** A command that the state machine rejects, or fails on, after it has made its changes. */
            BAD_COMMAND
        }

        /** The same call, had its client learned nothing. */
        public Append inDoubt() {
            Ending unknown = new Ending(Applied.UNKNOWN, 0, "");
            return new Append(log, client, way, records, expected, unknown, calledMillis, called, returned);
        }
    }

    /**
     * What the client of an append learned.
     *
     * @param position the position of the first record; after WRONG_POSITION, the log's next position; else 0
     * @param error the kind of error, a colon and its message; empty if there was none, or only a guard that did not hold
     */
    record Ending(Applied applied, long position, String error) {}

    /**
     * A trim or a new retention.
     *
     * @param before 0 for a retention
     * @param retained the number of records that the log keeps, the same in all calls for one log; 0 for a trim
     */
    record Trim(String log, long before, long retained, Applied applied, long called, long returned)
            implements LogCall {}

    /**
     * The response to a linearizable request for a log's positions.
     *
     * @param first 0 for a query of the state machine
     */
    record Extent(String log, String peer, long first, long next, long called, long returned) implements LogCall {}

    /**
     * Records that a reader got in a row.
     *
     * @param from the position that was due
     * @param firstLeft what a TRIMMED error named, after the records; else 0
     * @param error any other error that ended the reader; else empty
     * @param called for a follower, when it was opened
     */
    record Read(
            String log,
            String peer,
            Reader reader,
            long from,
            List<Stored> records,
            long firstLeft,
            String error,
            long called,
            long returned)
            implements LogCall {
        public Read {
            records = List.copyOf(records);
        }

        /** All but a follower are linearizable, and read to the end. */
        public enum Reader {
            FOLLOWER,
            TO_END,
            /** The whole log, after all writers have stopped and all timers were due. */
            FINAL
        }

        /** The position after the records. */
        public long next() {
            return from + records.size();
        }
    }

    /** A record as a reader got it. */
    record Stored(long position, long timeMillis, String value) {}
}
