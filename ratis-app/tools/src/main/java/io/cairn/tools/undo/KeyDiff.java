package io.cairn.tools.undo;

import io.cairn.client.KeyValue;
import io.cairn.common.Bytes;
import java.io.IOException;

/**
 * One key in two states. In a state that lacks the key, its version and revisions are 0, as in the conditions of a
 * transaction.
 */
public record KeyDiff(KeyValue before, KeyValue after) {
    /** Receives differences in the order of their keys. */
    @FunctionalInterface
    public interface Sink {
        void accept(KeyDiff diff) throws IOException, InterruptedException;
    }

    @FunctionalInterface
    interface Source {
        void sendTo(Sink sink) throws IOException, InterruptedException;
    }

    static KeyValue missing(Bytes key) {
        return new KeyValue(key, Bytes.EMPTY, 0, 0, 0, 0);
    }

    public static boolean exists(KeyValue kv) {
        return kv.modRevision() != 0;
    }

    /** Returns whether two states of a key are the same apart from their revisions, which clients cannot set. */
    static boolean isSame(KeyValue one, KeyValue other) {
        return exists(one) == exists(other) && one.value().equals(other.value()) && one.lease() == other.lease();
    }

    public Bytes key() {
        return before.key();
    }

    boolean hasLease() {
        return before.lease() != 0 || after.lease() != 0;
    }

    /**
     * Returns whether the key changed more than once between the two states. Always false for a key that ends up
     * deleted.
     */
    boolean changedTwice() {
        boolean recreated = exists(before) && before.createRevision() != after.createRevision();
        return exists(after) && (recreated || after.version() > before.version() + 1);
    }
}
