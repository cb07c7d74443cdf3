package io.cairn.statemachine;

import io.cairn.statemachine.command.ClusterCommand.BeginCheck;
import io.cairn.statemachine.command.ClusterCommand.RecordBackup;
import io.cairn.statemachine.command.ClusterCommand.ReportCheck;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Command.SessionWrite;
import io.cairn.statemachine.command.Command.Tick;
import io.cairn.statemachine.command.Command.Upgrade;
import io.cairn.statemachine.command.Command.UserCommand;
import io.cairn.statemachine.command.Operation;
import io.cairn.statemachine.command.Operation.LogWrite;
import io.cairn.statemachine.command.Operation.Submit;

/**
 * The one number that decides what may be in the log and in the store. A build runs at any version up to its own
 * {@link #LATEST}, so the previous build can come back until the version is raised through the log.
 */
public final class ClusterVersion {
    /** Keys, leases, users, sessions, and the commands of an embedding program. */
    public static final int INITIAL = 1;

    /** Adds the time in each entry, logs, timers, and commands that clients submit. */
    public static final int LOGS = 2;

    /** Adds pipelining, and stores a value once: the latest row of a key refers to its row in the history. */
    public static final int REFERENCES = 3;

    /** Adds the running checksum, the full check of the data, and the times of revisions. */
    public static final int CHECKSUMS = 4;

    /** The highest version that this build can run at. */
    public static final int LATEST = CHECKSUMS;

    private ClusterVersion() {}

    /** The version from which a command may enter the log. An {@link Upgrade} needs the consent of all members instead. */
    public static int requiredBy(Command command) {
        if (command instanceof UserCommand user) {
            return requiredBy(user.command());
        }
        if (command instanceof SessionWrite session) {
            return requiredBy(session.write());
        }
        if (command instanceof RecordBackup backup && backup.status().continuous()) {
            return CHECKSUMS;
        }
        if (command instanceof BeginCheck || command instanceof ReportCheck) {
            return CHECKSUMS;
        }
        boolean newer = command instanceof Tick
                || command instanceof Operation operation
                        && operation.contains(inner -> inner instanceof LogWrite || inner instanceof Submit);
        return newer ? LOGS : INITIAL;
    }
}
