package io.cairn.store.command;

import io.cairn.store.model.ByteWriter;
import java.util.List;

/** Writes actions. Enums are written as ordinals, so their constants may only be appended. */
public final class CommandWriter extends ByteWriter {
    /**
     * The maximum nesting depth of transactions. It is bounded because decoding and executing each level uses stack
     * space. etcd's limit of 128 operations per path allows 128 nested txns, plus an empty innermost one.
     */
    public static final int MAX_TXN_DEPTH = 129;

    private int depth;
    private int actions;

    /** Begins an action. */
    public CommandWriter tag(Tag tag) {
        actions++;
        writeByte(tag.number);
        return this;
    }

    /**
     * Writes a branch of a transaction.
     *
     * @throws IllegalArgumentException for transactions nested deeper than {@link #MAX_TXN_DEPTH}
     */
    public void writeOperations(List<Operation> operations) {
        checkDepth(++depth);
        writeVarint(operations.size());
        operations.forEach(operation -> operation.write(this));
        depth--;
    }

    static void checkDepth(int depth) {
        if (depth > MAX_TXN_DEPTH) {
            throw new IllegalArgumentException("transactions nested deeper than " + MAX_TXN_DEPTH);
        }
    }

    /** Returns the number of actions that were begun. */
    public int actions() {
        return actions;
    }
}
