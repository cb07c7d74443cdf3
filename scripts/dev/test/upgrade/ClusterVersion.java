package io.cairn.store.command;

/** Replaces the real class in the build that upgrade.sh upgrades to. It pretends that appends are new in the next version. */
public final class ClusterVersion {
    public static final int OLDEST = 6;

    private ClusterVersion() {}

    public static int latest() {
        return OLDEST + 1;
    }

    public static int requiredBy(Command command) {
        if (command instanceof Command.SessionWrite session) {
            return requiredBy(session.write());
        }
        return command instanceof Operation operation && operation.contains(Operation.Append.class::isInstance) ? latest() : OLDEST;
    }
}
