package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.OLDEST;
import static io.cairn.store.model.ClusterVersion.V2_0;
import static io.cairn.store.model.ClusterVersion.V2_1;

import io.cairn.common.TagCondition;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Rights;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.entry.AbortException;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.sessions.KeyedWrite;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Appends records at consecutive positions. If an expectation is not met, the whole command fails with {@link Outcome.WrongPosition}, and if a condition does not hold, with {@link Outcome.TagConflict}.
 *
 * @param records at least one
 * @param expected the position that the first record must get, or 0 for any
 * @param expectedSequence the sequence number that the log's last record must have, or 0 for any
 * @param key the idempotency key, or empty for none
 * @param bounds {@link WriteBounds#BEGINS}, unless a client has combined independent writes
 */
public record Append(
        String log,
        Records records,
        long expected,
        long expectedSequence,
        String key,
        List<TagCondition> conditions,
        WriteBounds bounds)
        implements LogWrite, KeyedWrite {
    public Append {
        LogInfo.checkName(log);
        conditions = List.copyOf(conditions);
        conditions.forEach(LogSelector::of);
        if (records.count() == 0) {
            // A log's ID is the sequence number at which it was created. An empty append would create a log without
            // allocating that number, so the next new log would get the same ID.
            throw new IllegalArgumentException("an append needs at least one record");
        }
    }

    public Append(
            String log,
            Records records,
            long expected,
            long expectedSequence,
            String key,
            List<TagCondition> conditions) {
        this(log, records, expected, expectedSequence, key, conditions, WriteBounds.BEGINS);
    }

    public Append(String log, Records records, long expected, long expectedSequence, String key) {
        this(log, records, expected, expectedSequence, key, List.of());
    }

    public Append(String log, Records records, long expected) {
        this(log, records, expected, 0, "");
    }

    static Append read(CommandReader in) {
        String log = in.readText();
        long expected = in.readVarint();
        long expectedSequence = in.readVarint();
        String key = in.readText();
        return new Append(log, Records.unpack(in.readSlice()), expected, expectedSequence, key);
    }

    static Append readLabelled(CommandReader in) {
        Append plain = read(in);
        Records records = Records.unpack(plain.records.packed(), in.readSlice());
        List<TagCondition> conditions =
                in.readList(() -> new TagCondition(in.readText(), in.readByte() != 0, in.readText(), in.readVarint()));
        return new Append(plain.log, records, plain.expected, plain.expectedSequence, plain.key, conditions);
    }

    static Append readCombined(CommandReader in) throws UnknownCommandException {
        WriteBounds bounds = in.readConstant(WriteBounds.values());
        Append one = in.readFlag() ? read(in) : readLabelled(in);
        return new Append(one.log, one.records, one.expected, one.expectedSequence, one.key, one.conditions, bounds);
    }

    private boolean isPlain() {
        return !records.hasLabels() && conditions.isEmpty();
    }

    @Override
    public void write(CommandWriter out) {
        if (bounds != WriteBounds.BEGINS) {
            out.tag(LogTags.APPEND_COMBINED).writeByte(bounds.ordinal()).writeFlag(isPlain());
        } else {
            out.tag(isPlain() ? LogTags.APPEND : LogTags.APPEND_LABELLED);
        }
        out.writeText(log).writeVarint(expected).writeVarint(expectedSequence);
        out.writeText(key).writeVarint(records.size()).writeRaw(records.packed());
        if (!isPlain()) {
            out.writeVarint(records.packedLabels().remaining())
                    .writeRaw(records.packedLabels())
                    .writeVarint(conditions.size());
            conditions.forEach(condition -> out.writeText(condition.logs())
                    .writeFlag(condition.isPrefix())
                    .writeText(condition.tag())
                    .writeVarint(condition.after()));
        }
    }

    @Override
    public Terms terms() {
        long growth = Terms.WRITE_BYTES + Math.max(records.size(), records.bytes());
        return new Terms(
                        bounds != WriteBounds.BEGINS ? V2_1 : isPlain() ? OLDEST : V2_0,
                        new RequiredPermission.Execute(this),
                        growth,
                        STOPS)
                .withIf(!key.isEmpty(), Trait.HAS_IDEMPOTENCY_KEY);
    }

    @Override
    public String describe() {
        return "append " + shown(log) + " (" + records.count() + " records)";
    }

    @Override
    public Outcome apply(Scope scope) {
        return once(scope, false, () -> scope.get(LogRules.class).append(this));
    }

    /** Runs the write, unless its idempotency key is known. */
    Outcome once(Scope scope, boolean isDelayed, Supplier<Outcome.Appended> write) {
        IdempotencyKeys keys = scope.get(IdempotencyKeys.class);
        String user = scope.sender().user();
        // The key is checked first, so that a retry gets its original position even if the append would now fail.
        Outcome first = firstOutcome(keys, user, scope.revision(), isDelayed);
        if (first != null) {
            return first;
        }
        Outcome.Appended outcome = write.get();
        if (!key.isEmpty()) {
            keys.remember(
                    use(user),
                    new IdempotencyKeys.First(UserDataRows.sortable(outcome.first()), outcome.sequence()),
                    scope.timeMillis());
        }
        return outcome;
    }

    @Override
    public @Nullable Outcome firstOutcome(IdempotencyKeys keys, String user, long revision) {
        return firstOutcome(keys, user, revision, false);
    }

    /** A delayed append is remembered with the position 0, so neither kind can pass for a repetition of the other. */
    @Nullable
    Outcome firstOutcome(IdempotencyKeys keys, String user, long revision, boolean isDelayed) {
        IdempotencyKeys.First first = key.isEmpty() ? null : keys.first(use(user));
        if (first == null) {
            return null;
        }
        long position = first.result().asReadOnlyBuffer().getLong();
        if ((position == 0) != isDelayed) {
            throw AbortException.rejecting("the idempotency key was already used for "
                    + (isDelayed ? "an append without a delay" : "a delayed append"));
        }
        return new Outcome.Appended(revision, position, first.sequence());
    }

    private IdempotencyKeys.Use use(String user) {
        return IdempotencyKeys.Use.ofAppend(user, key, log, records);
    }

    @Override
    public boolean isAllowed(Rights rights) {
        return LogWrite.super.touches(rights::mayWrite) && (conditions.isEmpty() || scopes().allMatch(rights::mayRead));
    }

    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return LogWrite.super.touches(ranges) || scopes().anyMatch(ranges);
    }

    private Stream<KeyRange> scopes() {
        return conditions.stream().map(condition -> LogSelector.of(condition).range());
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Appended.class;
    }

    /** Returns whether a command contains an append to one of these logs. */
    public static boolean isIn(Command command, Predicate<String> logs) {
        return command.contains(action -> action instanceof Append append && logs.test(append.log));
    }
}
