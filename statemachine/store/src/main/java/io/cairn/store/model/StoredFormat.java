package io.cairn.store.model;

import java.util.List;

/**
 * What each {@link ClusterVersion} changed, other than adding commands, whose {@code Terms} name their version. Data and
 * Raft logs of every version must stay readable, so the classes that a change names must keep the behavior from before it.
 */
public enum StoredFormat {
    V1_0(
            ClusterVersion.OLDEST,
            "1.0",
            new Change(
                    "A restore from an unreleased build can leave outcomes with three unused tags.", "OutcomeCodec")),
    V1_1(
            ClusterVersion.V1_1,
            "1.1",
            new Change(
                    "Large appends can be in record files, which later releases convert.",
                    "RecordFiles",
                    "RecordFileConversion"),
            new Change(
                    "The membership row can end with spares, and backup schedules have names.",
                    "ClusterMetadataCodec",
                    "BackupStatus"),
            new Change("Outcomes have sequence numbers.", "OutcomeCodec", "LogRules", "MachineRunner"),
            new Change(
                    "Idempotency keys have a SHA-256 instead of a CRC, and end with their user.",
                    "IdempotencyKeys",
                    "DeleteUser"),
            new Change(
                    "Failed timers are kept. They and the idempotency keys are counted.", "TimerExecution", "UsageRow"),
            new Change(
                    "Removals record their time, and a timer trims a log with many cursors.",
                    "Trims",
                    "RetentionRules"),
            new Change("A cursor can be committed during a NOSPACE alarm.", "AlarmRules"),
            new Change("Each user has a share of the cursors, leases, sessions and entry limit.", "Execution"),
            new Change("A permission for all keys covers the empty prefix.", "UserRights"),
            new Change("The state machine is told its memory limit.", "CommandTransaction")),
    V1_2(
            ClusterVersion.V1_2,
            "1.2",
            new Change("A session keeps the outcomes of several appends in flight.", "Sessions"),
            new Change("A cursor can have shards, and a lease that holds it.", "CursorRow", "LogSelector")),
    V2_0(
            ClusterVersion.V2_0,
            "2.0",
            new Change(
                    "A cursor remembers its dead letters, and cannot be taken from a running consumer.",
                    "CursorRow",
                    "CursorRules"),
            new Change("Retention that begins to wait for cursors also waits for those of readers.", "RetentionRules"),
            new Change(
                    "A log waits for a cursor on a prefix in a row, instead of retrying every minute.",
                    "RetentionRules",
                    "WaitingLogs"),
            new Change(
                    "The records of a log that gets trimmed have a column family of their own.",
                    "LogHead",
                    "ChunkIndex",
                    "Families"),
            new Change(
                    "Index rows have a column family of their own, and hold the first small chunks of each log.",
                    "ChunkIndex",
                    "Chunk"),
            new Change(
                    "Records can have headers and tags, or be redacted.", "LogRules", "Records", "Chunk", "ChunkIndex"),
            new Change("A cursor can have a tag.", "CursorRow"),
            new Change("A log can be exempt from the retention of a prefix.", "LogHead", "RetentionRules", "Retention"),
            new Change(
                    "A full check has parts, and the membership row can end with its progress.",
                    "CheckStatus",
                    "ClusterMetadataCodec")),
    V2_1(
            ClusterVersion.V2_1,
            "2.1",
            new Change(
                    "A queue alternates between retries and new jobs, has a clock that never stalls, and remembers how a job was lost.",
                    "JobQueue",
                    "QueueRules",
                    "JobTake"),
            new Change("A permission can allow single commands and queries of the state machine.", "Access"),
            new Change(
                    "A redaction keeps consumers and workers from committing the record.",
                    "CursorRow",
                    "CursorRules",
                    "Redactions"),
            new Change(
                    "A redacted record can keep tags, and a purge deletes stored results.",
                    "Labels",
                    "IdempotencyKeys"),
            new Change(
                    "Timers, tag conditions and the trims of appends touch a bounded number of rows per entry.",
                    "TimerExecution",
                    "TagConditions",
                    "RetentionRules"),
            new Change(
                    "A reader needs a reservation for a cursor on logs that wait for cursors.",
                    "CursorRow",
                    "CursorRules"),
            new Change("A request to skip covers all jobs of a queue.", "JobQueue", "QueueRules"),
            new Change("The deletion of a cursor resumes all logs that wait for it.", "CursorRules", "WaitingLogs"),
            new Change("The deletion of an empty log remembers its last trim.", "LogRemoval", "Trims"),
            new Change("The cursor of a tag misses only records with that tag.", "CursorRules"),
            new Change(
                    "Index rows mark where writes begin, so that a dead letter blames only its own write.",
                    "ChunkIndex",
                    "CursorRow",
                    "LogRules"));

    /**
     * One change of the rows or of a command's effect.
     *
     * @param readers the classes that handle both the old and the new form
     */
    public record Change(String description, List<String> readers) {
        Change(String description, String... readers) {
            this(description, List.of(readers));
        }
    }

    private final int version;
    private final String release;

    @SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
    private final List<Change> changes;

    StoredFormat(int version, String release, Change... changes) {
        this.version = version;
        this.release = release;
        this.changes = List.of(changes);
    }

    /** Returns the newest format that this build can read and write. */
    public static StoredFormat latest() {
        return values()[values().length - 1];
    }

    /** Returns the {@link ClusterVersion}. */
    public int version() {
        return version;
    }

    /** Returns the first release that has this format, such as "1.2". */
    public String release() {
        return release;
    }

    public List<Change> changes() {
        return changes;
    }
}
