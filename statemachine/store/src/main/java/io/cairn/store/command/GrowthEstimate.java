package io.cairn.store.command;

import io.cairn.store.command.Command.LeaseGrant;
import io.cairn.store.command.Command.MachineCommand;
import io.cairn.store.command.Command.SessionWrite;
import io.cairn.store.command.Command.UserCommand;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Txn;
import java.util.List;

/** Estimates how much a command grows the store. Uses etcd's formula, so that the same requests are rejected. */
public final class GrowthEstimate {
    /** Overhead per key, on top of the key and value bytes. */
    private static final long PER_PUT = 256;

    private static final long PER_LEASE = 64;

    private GrowthEstimate() {}

    /**
     * Returns the estimated growth in bytes. It is 0 for commands that never need space, and for an
     * {@link Operation.Submit}, whose growth is known only when it is applied. A transaction counts as the larger of
     * its branches.
     */
    public static long of(Command command) {
        if (command instanceof Put put) {
            return PER_PUT + put.key().length() + put.value().length();
        }
        if (command instanceof UserCommand userCommand) {
            return of(userCommand.command());
        }
        if (command instanceof SessionWrite sessionWrite) {
            return of(sessionWrite.write());
        }
        if (command instanceof Operation.Append append) {
            return PER_PUT + append.records().size();
        }
        if (command instanceof LeaseGrant grant) {
            return grant.forCursors() ? 0 : PER_LEASE;
        }
        if (command instanceof MachineCommand own) {
            return own.mayPut() ? PER_PUT + own.body().length() : 0;
        }
        return command instanceof Txn txn ? Math.max(of(txn.success()), of(txn.failure())) : 0;
    }

    private static long of(List<Operation> operations) {
        long bytes = 0;
        for (Operation operation : operations) {
            if (operation instanceof Command write) {
                bytes += of(write);
            }
        }
        return bytes;
    }

    /**
     * Returns whether the command is a transaction that moves a cursor and writes nothing unless the cursor moves. Such
     * a command may add data even while the store is full. Moving the cursor can free space, because a log's retention
     * may be waiting for that cursor.
     */
    public static boolean isCursorCommit(Command command) {
        if (command instanceof UserCommand userCommand) {
            return isCursorCommit(userCommand.command());
        }
        if (command instanceof SessionWrite sessionWrite) {
            return isCursorCommit(sessionWrite.write());
        }
        return command instanceof Txn txn
                && txn.success().stream().anyMatch(Operation.MoveCursor.class::isInstance)
                && txn.failure().stream().allMatch(Operation.Range.class::isInstance);
    }

    /**
     * Returns whether the growth of the command is unknown until it is applied, because it contains a state machine
     * command.
     */
    public static boolean isUnknown(Command command) {
        if (command instanceof UserCommand userCommand) {
            return isUnknown(userCommand.command());
        }
        if (command instanceof SessionWrite sessionWrite) {
            return isUnknown(sessionWrite.write());
        }
        return command instanceof Operation operation && operation.contains(Operation.Submit.class::isInstance);
    }

    /** Returns whether the command, or an operation in it, stores an idempotency key. */
    public static boolean hasIdempotencyKey(Command command) {
        if (command instanceof UserCommand userCommand) {
            return hasIdempotencyKey(userCommand.command());
        }
        if (command instanceof SessionWrite sessionWrite) {
            return hasIdempotencyKey(sessionWrite.write());
        }
        return command instanceof Operation operation
                && operation.contains(inner -> (inner instanceof Operation.Append append
                                && !append.key().isEmpty())
                        || (inner instanceof Operation.Submit submit
                                && !submit.key().isEmpty()));
    }
}
