package io.cairn.store.command;

import java.util.List;

/**
 * What one entry of the Raft log holds.
 *
 * @param timeMillis when the leader made it, since the epoch
 */
public record Entry(long timeMillis, List<Batch> batches) {

    /** Whether clients of this peer may be waiting for the entry: it has their commands, or records for whoever follows a log. */
    public boolean isAwaitedAt(long peer) {
        for (Batch batch : batches) {
            if (batch.origin() == peer) {
                return true;
            }
            for (Command command : batch.commands()) {
                if (appends(command)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean appends(Command command) {
        if (command instanceof Command.UserCommand user) {
            return appends(user.command());
        }
        if (command instanceof Command.SessionWrite session) {
            return appends(session.write());
        }
        return command instanceof Operation operation && operation.contains(inner -> inner instanceof Operation.Append);
    }
}
