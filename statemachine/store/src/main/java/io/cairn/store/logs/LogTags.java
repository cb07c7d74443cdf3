package io.cairn.store.logs;

import io.cairn.store.command.Tag;
import io.cairn.store.command.Tags;
import io.cairn.store.model.CursorId;
import java.util.OptionalLong;

/** The tags of the commands for logs and cursors. Never reuse a number. */
public final class LogTags {
    public static final Tags ALL = new Tags();

    static final Tag APPEND = ALL.add(62, Append::read);
    static final Tag TRIM = ALL.add(63, Trim::read);
    static final Tag RETAIN = ALL.add(64, Retain::read);
    static final Tag DELETE_LOG = ALL.add(80, DeleteLog::read);
    static final Tag ACQUIRE_CURSOR = ALL.add(81, in -> new AcquireCursor(CursorId.read(in), OptionalLong.empty()));
    static final Tag RESET_CURSOR =
            ALL.add(82, in -> new AcquireCursor(CursorId.read(in), OptionalLong.of(in.readVarint())));
    static final Tag MOVE_CURSOR = ALL.add(83, in -> MoveCursor.read(in, false));
    static final Tag DELETE_CURSOR = ALL.add(84, DeleteCursor::read);
    static final Tag CLAIM_CURSOR = ALL.add(85, in -> ClaimCursor.read(in, false));
    static final Tag MOVE_CURSOR_PAST_DEAD_LETTER = ALL.add(86, in -> MoveCursor.read(in, true));

    static final Tag APPEND_LABELLED = ALL.add(94, Append::readLabelled);
    static final Tag ACQUIRE_TAGGED_CURSOR = ALL.add(95, AcquireCursor::readTagged);
    static final Tag CLAIM_TAGGED_CURSOR = ALL.add(96, in -> ClaimCursor.read(in, true));
    static final Tag REDACT = ALL.add(97, Redact::read);
    static final Tag RETAIN_PREFIX = ALL.add(98, RetainPrefix::read);
    static final Tag INHERIT_RETENTION = ALL.add(99, in -> new InheritRetention(in.readText()));

    static final Tag TAKE_JOBS = ALL.add(100, TakeJobs::read);
    static final Tag SETTLE_JOBS = ALL.add(101, SettleJobs::read);
    static final Tag DELAY_APPEND = ALL.add(102, DelayAppend::read);
    static final Tag CANCEL_APPEND = ALL.add(103, in -> new CancelAppend(in.readText(), in.readVarint()));

    static final Tag APPEND_COMBINED = ALL.add(104, Append::readCombined);
    static final Tag TAKE_JOBS_EXTENDED = ALL.add(105, TakeJobs::readExtended);
    static final Tag REDACT_KEEPING_TAGS = ALL.add(106, Redact::readWithKeptTags);
    static final Tag ERASE = ALL.add(107, Erase::read);
    static final Tag RESERVE_CURSOR = ALL.add(108, in -> new ReserveCursor(CursorId.read(in)));

    private LogTags() {}
}
