package io.cairn.store.machine;

import io.cairn.common.ByteSize;
import io.cairn.common.Bytes;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.model.MachineFailure;
import org.jspecify.annotations.Nullable;

/**
 * Bounds what one command or query reads, since the state machine may keep all of it on the heap. The limit is
 * replicated, so a command exceeds it on every peer or on none.
 */
public final class ReadBudget {
    /** The heap that the objects for one key and its value take, besides their contents. */
    private static final long KEY_OVERHEAD = 64;

    private final long limit;
    private long bytes;
    private volatile @Nullable MachineFailure exceeded;

    public ReadBudget(EntryLimit limit) {
        this(limit.readBytes());
    }

    private ReadBudget(long limit) {
        this.limit = limit;
    }

    /** Returns a budget for a reader that keeps nothing. */
    public static ReadBudget unlimited() {
        return new ReadBudget(Long.MAX_VALUE);
    }

    /**
     * Charges for a key that was read, and returns its value.
     *
     * @throws MachineFailure if the budget is used up
     */
    public @Nullable Bytes charge(Bytes key, @Nullable Bytes value) {
        bytes += KEY_OVERHEAD + key.length() + (value == null ? 0 : value.length());
        if (bytes > limit && exceeded == null) {
            String message = "it read more than " + ByteSize.format(limit)
                    + " in one call; read a part at a time, or raise --memory-limit on all peers";
            exceeded = new MachineFailure(message, new Throwable().getStackTrace());
        }
        check();
        return value;
    }

    /** Throws if the budget was exceeded, even if the state machine has caught the exception. */
    public void check() {
        MachineFailure failure = exceeded;
        if (failure != null) {
            throw failure;
        }
    }
}
