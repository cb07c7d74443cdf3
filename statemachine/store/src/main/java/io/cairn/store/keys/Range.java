package io.cairn.store.keys;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Rights;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range at one revision, by the rules of etcd's Range.
 *
 * @param limit maximum number of keys; 0 or less for no limit
 * @param revision the revision to read, or 0 for the current revision. Outside a transaction, a negative value also
 *     means the current revision
 * @param minModRevision 0 for no bound, as with the other three bounds
 */
public record Range(
        KeyRange range,
        long limit,
        long revision,
        Order order,
        Range.Target target,
        boolean keysOnly,
        boolean countOnly,
        long minModRevision,
        long maxModRevision,
        long minCreateRevision,
        long maxCreateRevision)
        implements Operation {
    private static final int KEYS_ONLY = 1;
    private static final int COUNT_ONLY = 2;

    /** etcd's sort_order. */
    public enum Order {
        NONE,
        ASCEND,
        DESCEND
    }

    /** etcd's sort_target. */
    public enum Target {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE
    }

    /** Reads the whole range at the current revision, in key order. */
    public static Range of(KeyRange range) {
        return new Range(range, 0, 0, Order.NONE, Range.Target.KEY, false, false, 0, 0, 0, 0);
    }

    /** Returns the permission to read a whole range, including keys that do not exist yet. */
    public static RequiredPermission permissionToRead(KeyRange range) {
        return of(range).terms().permission();
    }

    /** Returns the limit, or {@link Long#MAX_VALUE} if there is none. */
    public long resultsMax() {
        return limit > 0 ? limit : Long.MAX_VALUE;
    }

    /** Returns the order of the results, or null for key order. Key order also breaks ties. */
    public @Nullable Comparator<KeyValue> comparator() {
        boolean descending = order == Order.DESCEND;
        if (target == Range.Target.KEY && !descending) {
            return null;
        }
        Comparator<KeyValue> ascending = switch (target) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
        return descending ? ascending.reversed() : ascending;
    }

    static Range read(CommandReader in) throws UnknownCommandException {
        int flags = in.readFlags(KEYS_ONLY | COUNT_ONLY);
        return new Range(
                RangeCodec.read(in),
                in.readVarint(),
                in.readVarint(),
                in.readConstant(Order.values()),
                in.readConstant(Target.values()),
                (flags & KEYS_ONLY) != 0,
                (flags & COUNT_ONLY) != 0,
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(KeyTags.RANGE).writeByte((keysOnly ? KEYS_ONLY : 0) | (countOnly ? COUNT_ONLY : 0));
        RangeCodec.write(out, range).writeVarint(limit).writeVarint(revision);
        out.writeByte(order.ordinal()).writeByte(target.ordinal());
        out.writeVarint(minModRevision).writeVarint(maxModRevision);
        out.writeVarint(minCreateRevision).writeVarint(maxCreateRevision);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, new RequiredPermission.Execute(this), 0, RUNS);
    }

    @Override
    public String describe() {
        return "get " + shown(range);
    }

    @Override
    public Outcome apply(Scope scope) {
        return Query.run(scope.get(KeyOverlay.class), this, scope.budget()::take, scope.budget()::examined);
    }

    @Override
    public boolean isAllowed(Rights rights) {
        return rights.mayRead(range);
    }

    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return ranges.test(range);
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Range.class;
    }
}
