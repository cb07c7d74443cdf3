package io.cairn.store.sessions;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.store.keys.KeyValueRow;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Retention;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Encodes the outcome cached in a session: a tag, the revision, then the other fields in order. */
final class OutcomeCodec {
    private static final int PUT = 1;
    private static final int DELETED = 2;
    private static final int RANGE = 3;
    private static final int TXN = 4;
    private static final int APPENDED = 5;

    private static final int WRONG_POSITION = 7;
    private static final int RESULT = 8;
    private static final int REJECTED = 11;
    private static final int FAILED = 12;
    private static final int REFUSED = 13;
    private static final int SUBMITTED = 14;
    private static final int ALREADY_APPLIED = 15;
    private static final int TRIMMED = 16;
    private static final int CURSOR = 17;
    private static final int FENCED = 18;
    private static final int GAP = 19;
    private static final int APPENDED_WITH_SEQUENCE = 20;
    private static final int RESULT_WITH_SEQUENCE = 21;
    private static final int TAG_CONFLICT = 22;
    private static final int TAKEN = 23;
    private static final int ERASED = 24;

    // The first of three tags that only unreleased builds wrote. Cairn 1.0.0 restores the backups of those builds
    // without rewriting the sessions, and a session stays until its slot is reused. A cluster that was restored from
    // such a backup can therefore still contain these tags.
    private static final int OLD_TRIMMED = 6;
    private static final int OLD_REJECTED = 9;
    private static final int OLD_FAILED = 10;

    /** Upper bound on the tag, numbers and lengths of one outcome or key. */
    private static final int OVERHEAD = 64;

    /** Upper bound on the sequence number and the attempt of a job. */
    private static final long JOB_BYTES = 15;

    private OutcomeCodec() {}

    /** Returns an upper bound on an outcome's encoded size, without encoding it. */
    static long size(Outcome outcome) {
        return OVERHEAD
                + switch (outcome) {
                    case Outcome.Put put -> size(previous(put));
                    case Outcome.Deleted deleted -> size(deleted.previous());
                    case Outcome.Range range -> size(range.kvs());
                    case Outcome.Txn txn ->
                        txn.outcomes().stream().mapToLong(OutcomeCodec::size).sum();
                    case Outcome.Submitted batch ->
                        batch.outcomes().stream().mapToLong(OutcomeCodec::size).sum();
                    case Outcome.Failed _ -> 3L * Rejection.REASON_LENGTH_MAX;
                    case Outcome.Taken taken -> JOB_BYTES * taken.jobs().size();
                    case Outcome.MachineResult applied -> applied.result().length();
                    case Outcome.Trimmed _,
                            Outcome.Erased _,
                            Outcome.WrongPosition _,
                            Outcome.TagConflict _,
                            Outcome.Gap _ -> OVERHEAD + LogInfo.NAME_BYTES_MAX;
                    case Outcome.Appended _,
                            Outcome.Cursor _,
                            Outcome.Fenced _,
                            Outcome.Rejected _,
                            Outcome.AlreadyApplied _,
                            Outcome.SessionExpired _,
                            Outcome.Control _ -> 0;
                };
    }

    private static long size(List<KeyValue> kvs) {
        return kvs.stream()
                .mapToLong(kv -> OVERHEAD + kv.key().length() + kv.value().length())
                .sum();
    }

    private static List<KeyValue> previous(Outcome.Put put) {
        return Stream.ofNullable(put.previous()).toList();
    }

    static void write(ByteWriter out, Outcome outcome) {
        switch (outcome) {
            case Outcome.Put put -> {
                out.writeByte(PUT).writeVarint(put.revision());
                write(out, previous(put));
            }
            case Outcome.Deleted deleted -> {
                out.writeByte(DELETED).writeVarint(deleted.revision()).writeVarint(deleted.deleted());
                write(out, deleted.previous());
            }
            case Outcome.Range range -> {
                out.writeByte(RANGE).writeVarint(range.revision());
                write(out, range.kvs());
                out.writeByte(range.more() ? 1 : 0).writeVarint(range.count());
            }
            case Outcome.Txn txn -> {
                out.writeByte(TXN).writeVarint(txn.revision()).writeByte(txn.succeeded() ? 1 : 0);
                out.writeVarint(txn.outcomes().size());
                txn.outcomes().forEach(inner -> write(out, inner));
            }
            case Outcome.Appended appended -> write(out, appended);
            case Outcome.Trimmed trimmed ->
                write(out.writeByte(TRIMMED).writeVarint(trimmed.revision()), trimmed.log());
            case Outcome.WrongPosition wrong -> {
                out.writeByte(WRONG_POSITION).writeVarint(wrong.revision());
                out.writeText(wrong.log()).writeVarint(wrong.next());
            }
            case Outcome.TagConflict conflict ->
                out.writeByte(TAG_CONFLICT)
                        .writeVarint(conflict.revision())
                        .writeText(conflict.tag())
                        .writeVarint(conflict.sequence());
            case Outcome.Cursor cursor ->
                out.writeByte(CURSOR)
                        .writeVarint(cursor.revision())
                        .writeVarint(cursor.epoch())
                        .writeVarint(cursor.after());
            case Outcome.Taken taken -> {
                out.writeByte(TAKEN)
                        .writeVarint(taken.revision())
                        .writeVarint(taken.receipt())
                        .writeVarint(taken.jobs().size());
                taken.jobs().forEach(job -> out.writeVarint(job.sequence()).writeVarint(job.attempt()));
                out.writeVarint(taken.waitMillis());
            }
            case Outcome.Fenced fenced -> out.writeByte(FENCED).writeVarint(fenced.revision());
            case Outcome.Gap gap -> gap.gap().write(out.writeByte(GAP).writeVarint(gap.revision()));
            case Outcome.MachineResult applied -> write(out, applied);
            case Outcome.Failed failed -> write(out, failed);
            case Outcome.Rejected rejected ->
                out.writeByte(REFUSED)
                        .writeVarint(rejected.revision())
                        .writeText(rejected.reason().name());
            case Outcome.Submitted submitted -> {
                out.writeByte(SUBMITTED)
                        .writeVarint(submitted.revision())
                        .writeVarint(submitted.outcomes().size());
                submitted.outcomes().forEach(inner -> write(out, inner));
            }
            case Outcome.AlreadyApplied applied ->
                out.writeByte(ALREADY_APPLIED).writeVarint(applied.revision());
            case Outcome.Erased erased -> {
                out.writeByte(ERASED).writeVarint(erased.revision()).writeVarint(erased.records());
                out.writeVarint(erased.deadLetters())
                        .writeVarint(erased.delayed())
                        .writeFlag(erased.more());
                out.writeText(erased.afterLog()).writeVarint(erased.after());
            }
            case Outcome.Control _, Outcome.SessionExpired _ ->
                throw new IllegalArgumentException("no operation has the outcome " + outcome.getClass());
        }
    }

    private static void write(ByteWriter out, Outcome.Appended appended) {
        boolean sequenced = appended.sequence() != Outcome.NO_SEQUENCE;
        out.writeByte(sequenced ? APPENDED_WITH_SEQUENCE : APPENDED)
                .writeVarint(appended.revision())
                .writeVarint(appended.first());
        if (sequenced) {
            out.writeVarint(appended.sequence());
        }
    }

    private static void write(ByteWriter out, Outcome.MachineResult applied) {
        boolean sequenced = applied.sequence() != Outcome.NO_SEQUENCE;
        out.writeByte(sequenced ? RESULT_WITH_SEQUENCE : RESULT)
                .writeVarint(applied.revision())
                .writeBytes(applied.result());
        if (sequenced) {
            out.writeVarint(applied.sequence());
        }
    }

    private static void write(ByteWriter out, Outcome.Failed failed) {
        if (failed.cause() instanceof Rejection rejection) {
            out.writeByte(REJECTED).writeVarint(failed.revision()).writeText(rejection.reason());
        } else {
            out.writeByte(FAILED).writeVarint(failed.revision()).writeText(MachineFailure.describe(failed.cause()));
        }
    }

    private static void write(ByteWriter out, LogInfo log) {
        out.writeText(log.name()).writeVarint(log.first()).writeVarint(log.next());
        log.retention().write(out.writeVarint(log.bytes()));
    }

    private static void write(ByteWriter out, List<KeyValue> kvs) {
        out.writeVarint(kvs.size());
        kvs.forEach(kv -> out.writeBytes(Bytes.unsafeWrap(KeyValueRow.encode(kv))));
    }

    static Outcome read(ByteReader in) {
        int tag = in.readByte();
        long revision = in.readVarint();
        return switch (tag) {
            case PUT ->
                new Outcome.Put(revision, readKeys(in).stream().findFirst().orElse(null));
            case DELETED -> new Outcome.Deleted(revision, in.readVarint(), readKeys(in));
            case RANGE -> new Outcome.Range(revision, readKeys(in), in.readByte() != 0, in.readVarint());
            case TXN -> new Outcome.Txn(revision, in.readByte() != 0, in.readList(() -> read(in)));
            case APPENDED -> new Outcome.Appended(revision, in.readVarint());
            case APPENDED_WITH_SEQUENCE -> new Outcome.Appended(revision, in.readVarint(), in.readVarint());
            case RESULT_WITH_SEQUENCE -> new Outcome.MachineResult(revision, in.readBytes(), in.readVarint());
            case TRIMMED -> new Outcome.Trimmed(revision, readLog(in, Retention::read));
            case OLD_TRIMMED -> new Outcome.Trimmed(revision, readLog(in, OutcomeCodec::readOldRetention));
            case CURSOR -> new Outcome.Cursor(revision, in.readVarint(), in.readVarint());
            case TAKEN ->
                new Outcome.Taken(
                        revision,
                        in.readVarint(),
                        in.readList(() -> new Outcome.Job(in.readVarint(), in.readVarint())),
                        in.readVarint());
            case ERASED ->
                new Outcome.Erased(
                        revision,
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readByte() != 0,
                        in.readText(),
                        in.readVarint());
            case FENCED -> new Outcome.Fenced(revision);
            case GAP -> new Outcome.Gap(revision, LogGap.read(in));
            case WRONG_POSITION -> new Outcome.WrongPosition(revision, in.readText(), in.readVarint());
            case TAG_CONFLICT -> new Outcome.TagConflict(revision, in.readText(), in.readVarint());
            case RESULT -> new Outcome.MachineResult(revision, in.readBytes());
            case REJECTED -> new Outcome.Failed(revision, new Rejection(in.readText()));
            case FAILED -> new Outcome.Failed(revision, new MachineFailure(in.readText()));
            case REFUSED -> new Outcome.Rejected(revision, Outcome.Reason.valueOf(in.readText()));
            case SUBMITTED -> new Outcome.Submitted(revision, in.readList(() -> read(in)));
            case ALREADY_APPLIED -> new Outcome.AlreadyApplied(revision);
            case OLD_REJECTED, OLD_FAILED ->
                new Outcome.Failed(revision, new MachineFailure("it failed before a restore"));
            default -> throw new IllegalArgumentException("outcome with unknown tag " + tag);
        };
    }

    private static List<KeyValue> readKeys(ByteReader in) {
        return in.readList(() -> KeyValueRow.decode(in.readBytes().unsafeArray()));
    }

    private static LogInfo readLog(ByteReader in, Function<ByteReader, Retention> retention) {
        return new LogInfo(in.readText(), in.readVarint(), in.readVarint(), in.readVarint(), retention.apply(in));
    }

    private static Retention readOldRetention(ByteReader in) {
        return new Retention(in.readVarint(), in.readVarint(), in.readVarint());
    }
}
