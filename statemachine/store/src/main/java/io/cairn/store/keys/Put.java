package io.cairn.store.keys;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command;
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
import io.cairn.store.model.Outcome.Reason;
import java.util.function.Predicate;

/**
 * Sets a key. Unless {@code ignoreLease} is set, {@code lease} replaces the key's current lease.
 *
 * @param lease the lease ID, or 0 for no lease
 * @param prevKv return the previous key-value
 * @param ignoreValue keep the current value; the key must exist
 * @param ignoreLease keep the current lease; the key must exist
 */
public record Put(Bytes key, Bytes value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
        implements Command, Operation {
    private static final int PREV_KV = 1;
    private static final int IGNORE_VALUE = 2;
    private static final int IGNORE_LEASE = 4;

    public static Put of(Bytes key, Bytes value) {
        return new Put(key, value, 0, false, false, false);
    }

    static Put read(CommandReader in) throws UnknownCommandException {
        int flags = in.readFlags(PREV_KV | IGNORE_VALUE | IGNORE_LEASE);
        return new Put(
                in.readBytes(),
                in.readBytes(),
                in.readVarint(),
                (flags & PREV_KV) != 0,
                (flags & IGNORE_VALUE) != 0,
                (flags & IGNORE_LEASE) != 0);
    }

    @Override
    public void write(CommandWriter out) {
        int flags = (prevKv ? PREV_KV : 0) | (ignoreValue ? IGNORE_VALUE : 0) | (ignoreLease ? IGNORE_LEASE : 0);
        out.tag(KeyTags.PUT).writeByte(flags).writeBytes(key).writeBytes(value).writeVarint(lease);
    }

    @Override
    public Terms terms() {
        return new Terms(
                OLDEST, new RequiredPermission.Execute(this), Terms.WRITE_BYTES + key.length() + value.length(), STOPS);
    }

    @Override
    public String describe() {
        return "put " + shown(key) + " " + shown(value);
    }

    @Override
    public Outcome apply(Scope scope) {
        KeyOverlay keys = scope.get(KeyOverlay.class);
        require(lease == 0 || keys.leases().get(lease) != null, Reason.LEASE_NOT_FOUND);
        KeyValue previous = keys.current(key, prevKv || ignoreValue);
        require(previous != null || !(ignoreValue || ignoreLease), Reason.KEY_NOT_FOUND);
        Bytes next = value;
        if (previous != null && ignoreValue) {
            next = previous.value();
            // The value is held twice, in the change and in its row. A value that the command carries needs no charge,
            // because the entry's size already bounds it.
            scope.budget().take(2L * next.length());
        }
        if (previous != null && prevKv) {
            scope.budget().take(previous);
        }
        keys.put(key, next, previous != null && ignoreLease ? previous.lease() : lease, previous);
        return new Outcome.Put(keys.revision(), prevKv ? previous : null);
    }

    @Override
    public boolean isAllowed(Rights rights) {
        KeyRange range = KeyRange.single(key);
        return rights.mayWrite(range)
                && (!prevKv || rights.mayRead(range))
                && (lease == 0 || rights.mayWriteLease(lease));
    }

    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return ranges.test(KeyRange.single(key));
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Put.class;
    }
}
