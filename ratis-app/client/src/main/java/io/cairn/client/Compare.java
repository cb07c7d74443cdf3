package io.cairn.client;

import io.cairn.api.etcd.Compare.CompareResult;
import io.cairn.api.etcd.Compare.CompareTarget;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;

/**
 * A condition of a {@link Txn}. The cluster evaluates the conditions before it runs any operation of the transaction.
 * For a key that does not exist, the version, the revisions and the lease are 0, and every condition on the value is
 * false. Immutable.
 *
 * <pre>{@code
 * // Writes the key only if it has not changed since revision 42.
 * Txn.when(Compare.modRevision("config", Compare.Relation.EQUAL, 42)).then(Op.put("config", "new"))
 * }</pre>
 */
public final class Compare {
    private final io.cairn.api.etcd.Compare wire;

    private Compare(io.cairn.api.etcd.Compare.Builder wire) {
        this.wire = wire.build();
    }

    /** The comparison operator. The stored value is the left operand, and the given value is the right operand. */
    public enum Relation {
        /** The stored value equals the given value. */
        EQUAL,
        /** The stored value is greater than the given value. */
        GREATER,
        /** The stored value is less than the given value. */
        LESS,
        /** The stored value differs from the given value. */
        NOT_EQUAL
    }

    /** Returns a condition that is true if the key exists. */
    public static Compare exists(Bytes key) {
        return version(key, Relation.GREATER, 0);
    }

    /** Returns a condition that is true if the key exists. */
    public static Compare exists(String key) {
        return exists(Bytes.utf8(key));
    }

    /** Returns a condition that is true if the key does not exist. */
    public static Compare missing(Bytes key) {
        return version(key, Relation.EQUAL, 0);
    }

    /** Returns a condition that is true if the key does not exist. */
    public static Compare missing(String key) {
        return missing(Bytes.utf8(key));
    }

    /** Returns a condition on the key's value. Values are compared lexicographically as unsigned bytes. */
    public static Compare value(Bytes key, Relation relation, Bytes value) {
        return new Compare(start(key, relation).setTarget(CompareTarget.VALUE).setValue(Wire.toWire(value)));
    }

    /** Returns a condition on the key's value. Values are compared lexicographically as unsigned bytes. */
    public static Compare value(String key, Relation relation, String value) {
        return value(Bytes.utf8(key), relation, Bytes.utf8(value));
    }

    /** Returns a condition on the key's version, which is the number of puts since the key was created. */
    public static Compare version(Bytes key, Relation relation, long version) {
        return new Compare(start(key, relation).setTarget(CompareTarget.VERSION).setVersion(version));
    }

    /** Returns a condition on the revision that created the key. */
    public static Compare createRevision(Bytes key, Relation relation, long revision) {
        return new Compare(start(key, relation).setTarget(CompareTarget.CREATE).setCreateRevision(revision));
    }

    /** Returns a condition on the revision that last wrote the key. */
    public static Compare modRevision(Bytes key, Relation relation, long revision) {
        return new Compare(start(key, relation).setTarget(CompareTarget.MOD).setModRevision(revision));
    }

    /** Returns a condition on the revision that last wrote the key. */
    public static Compare modRevision(String key, Relation relation, long revision) {
        return modRevision(Bytes.utf8(key), relation, revision);
    }

    /** Returns a condition on the ID of the lease that the key is attached to. */
    public static Compare lease(Bytes key, Relation relation, long lease) {
        return new Compare(start(key, relation).setTarget(CompareTarget.LEASE).setLease(lease));
    }

    /** Returns a copy of this condition that applies to every key in {@code range} instead of a single key. */
    public Compare onEvery(KeyRange range) {
        return new Compare(wire.toBuilder().setKey(range.wireStart()).setRangeEnd(range.wireEnd()));
    }

    io.cairn.api.etcd.Compare wire() {
        return wire;
    }

    private static io.cairn.api.etcd.Compare.Builder start(Bytes key, Relation relation) {
        CompareResult result = switch (relation) {
            case EQUAL -> CompareResult.EQUAL;
            case GREATER -> CompareResult.GREATER;
            case LESS -> CompareResult.LESS;
            case NOT_EQUAL -> CompareResult.NOT_EQUAL;
        };
        return io.cairn.api.etcd.Compare.newBuilder().setKey(Wire.toWire(key)).setResult(result);
    }
}
