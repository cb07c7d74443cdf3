package io.cairn.store.model;

import java.util.function.ToIntFunction;

/**
 * A size at which the store changes its method or splits its work, and which no client can observe. A simulation shrinks
 * these sizes, so that small data takes the paths of large data. Most of them decide which rows an entry writes, so changing
 * one needs a new cluster version.
 *
 * @param smallest the lowest value that works
 */
public record InternalLimit(String name, int standard, int smallest) {
    /** The rows, logs or jobs that one step of long work handles. They fit into the smallest entry budget. */
    public static final InternalLimit STEP_ROWS = new InternalLimit("step rows", 512, 1);

    /** The bytes of the entry's budget, at least 256 per changed row, after which long work yields to the next entry. */
    public static final InternalLimit STEP_BYTES = new InternalLimit("step bytes", 512 << 10, 1);

    private static final ScopedValue<ToIntFunction<InternalLimit>> CHOICE = ScopedValue.newInstance();

    public int get() {
        return CHOICE.isBound() ? CHOICE.get().applyAsInt(this) : standard;
    }

    /** For tests: runs a task on this thread with other values. */
    public static void with(ToIntFunction<InternalLimit> choice, Runnable task) {
        ScopedValue.where(CHOICE, choice).run(task);
    }
}
