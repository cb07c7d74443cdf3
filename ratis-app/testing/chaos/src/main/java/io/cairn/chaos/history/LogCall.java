package io.cairn.chaos.history;

import io.cairn.client.CairnException.Applied;
import java.util.List;

/**
 * A call of the Java client that concerns a log, including its retries. The state machine keeps a journal of its
 * commands and timers. A command therefore counts as an append to the journal, and a query counts as a request for the
 * journal's next position.
 */
public sealed interface LogCall extends HistoryEntry {
    /**
     * The prefix of the keys that these calls write. These are the locks, which have leases, and the keys that
     * accompany guarded appends.
     */
    String KEYS = "logs/";

    String log();

    long called();

    long returned();

    /**
     * An append or a command.
     *
     * @param records the records, which no other call uses
     * @param expected the position that was required, or 0
     * @param calledMillis the correct wall-clock time of the call, in milliseconds since the epoch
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
            /** Sent without waiting for the previous append, so that the client batches them. */
            QUEUED,
            BATCH,
            AT_POSITION,
            /**
             * Sent under a lock's guard, together with a put. The put's key equals the record, and its value is the
             * lock's key.
             */
            GUARDED,
            COMMAND,
            /** A command without a session or retries, sent on one connection before the previous one has returned. */
            PIPELINED,
            /** A command that the state machine rejects, or fails on, after it has made its changes. */
            BAD_COMMAND
        }

        /** Returns a copy of this call with an unknown outcome. */
        public Append inDoubt() {
            Ending unknown = new Ending(Applied.UNKNOWN, 0, "");
            return new Append(log, client, way, records, expected, unknown, calledMillis, called, returned);
        }
    }

    /**
     * The outcome of an append, as its client saw it.
     *
     * @param position the position of the first record if the append succeeded, the log's next position if it failed
     *     with WRONG_POSITION, and 0 otherwise
     * @param error the kind of error, a colon and its message. It is empty if the append succeeded or only its guard
     *     failed.
     */
    record Ending(Applied applied, long position, String error) {}

    /**
     * A trim or a change of retention.
     *
     * @param before the position before which records are trimmed, or 0 for a change of retention
     * @param retained the number of records that the log keeps, or 0 for a trim. It is the same in all calls for one
     *     log.
     */
    record Trim(String log, long before, long retained, Applied applied, long called, long returned)
            implements LogCall {}

    /**
     * The response to a linearizable request for a log's positions.
     *
     * @param first the log's first position, or 0 for a query of the state machine
     */
    record Extent(String log, String peer, long first, long next, long called, long returned) implements LogCall {}

    /**
     * Consecutive records that a reader received.
     *
     * @param from the position at which the first record was expected
     * @param firstLeft the first remaining position if a TRIMMED error followed the records, and 0 otherwise
     * @param error any other error that terminated the reader, or empty
     * @param called the time of the call, which for a subscriber is when it was opened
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

        /**
         * The kind of reader. All kinds except {@link #FOLLOWER}, a subscriber, are linearizable and read to the end of
         * the log.
         */
        public enum Reader {
            FOLLOWER,
            TO_END,
            /** Reads the whole log, after all writers have stopped and all timers have become due. */
            FINAL
        }

        /** Returns the position after the records. */
        public long next() {
            return from + records.size();
        }
    }

    /** A record as a reader received it. */
    record Stored(long position, long timeMillis, String value) {}
}
