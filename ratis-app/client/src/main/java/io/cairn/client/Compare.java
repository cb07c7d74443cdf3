package io.cairn.client;

import io.cairn.api.etcd.Compare.CompareResult;
import io.cairn.api.etcd.Compare.CompareTarget;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;

/**
 * A condition of a {@link Txn}, evaluated before any of its operations. For a missing key, version, revisions and lease
 * are 0, and every condition on its value is false.
 */
public final class Compare {
    private final io.cairn.api.etcd.Compare wire;

    private Compare(io.cairn.api.etcd.Compare.Builder wire) {
        this.wire = wire.build();
    }

    /** How the stored value must compare with the given one. */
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

    /** Holds if the key exists. */
    public static Compare exists(Bytes key) {
        return version(key, Relation.GREATER, 0);
    }

    /** Holds if the key exists. */
    public static Compare exists(String key) {
        return exists(Bytes.utf8(key));
    }

    /** Holds if the key does not exist. */
    public static Compare missing(Bytes key) {
        return version(key, Relation.EQUAL, 0);
    }

    /** Holds if the key does not exist. */
    public static Compare missing(String key) {
        return missing(Bytes.utf8(key));
    }

    /** Compares the value, byte by byte and unsigned. */
    public static Compare value(Bytes key, Relation relation, Bytes value) {
        return new Compare(start(key, relation).setTarget(CompareTarget.VALUE).setValue(Wire.toWire(value)));
    }

    /** Compares the value, byte by byte and unsigned. */
    public static Compare value(String key, Relation relation, String value) {
        return value(Bytes.utf8(key), relation, Bytes.utf8(value));
    }

    /** Compares the number of puts since the key was created. */
    public static Compare version(Bytes key, Relation relation, long version) {
        return new Compare(start(key, relation).setTarget(CompareTarget.VERSION).setVersion(version));
    }

    /** Compares the revision that created the key. */
    public static Compare createRevision(Bytes key, Relation relation, long revision) {
        return new Compare(start(key, relation).setTarget(CompareTarget.CREATE).setCreateRevision(revision));
    }

    /** Compares the revision that last wrote the key. */
    public static Compare modRevision(Bytes key, Relation relation, long revision) {
        return new Compare(start(key, relation).setTarget(CompareTarget.MOD).setModRevision(revision));
    }

    /** Compares the revision that last wrote the key. */
    public static Compare modRevision(String key, Relation relation, long revision) {
        return modRevision(Bytes.utf8(key), relation, revision);
    }

    /** Compares the id of the lease that the key is attached to. */
    public static Compare lease(Bytes key, Relation relation, long lease) {
        return new Compare(start(key, relation).setTarget(CompareTarget.LEASE).setLease(lease));
    }

    /** Applies this condition to every key of {@code range}. */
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
