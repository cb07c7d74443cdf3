package io.cairn.log.simulation;

/** What happens in a run. Each event is counted, and has a line in the trace. */
enum Event {
    MESSAGE,
    MESSAGE_LOST,
    MESSAGE_DUPLICATED,
    PARTITION,
    HEAL,
    CRASH,
    RESTART,
    UNSYNCED_ENTRIES_LOST,
    ELECTION,
    LEADER_ELECTED,
    ENTRY_COMMITTED,
    ENTRY_WITH_SEVERAL_BATCHES,
    TRUNCATION,
    REPEATED_BATCH_SKIPPED,
    WRITE_ACKNOWLEDGED,
    WRITE_REJECTED,
    WRITE_TIMED_OUT,
    WRITE_OUTCOME_LOST,
    READ,
    READ_FAILED,
    SNAPSHOT,
    PURGE,
    PURGE_UP_TO_HOLD,
    HOLD_OVERRIDDEN,
    LOG_FULL,
    TRANSFER,
    TRANSFER_FAILED,
    INSTALL
}
