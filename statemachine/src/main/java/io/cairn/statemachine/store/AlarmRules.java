package io.cairn.statemachine.store;

import io.cairn.statemachine.Alarm;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Command.ApplicationCommand;
import io.cairn.statemachine.command.Command.Compact;
import io.cairn.statemachine.command.Command.LeaseExpire;
import io.cairn.statemachine.command.Command.LeaseRevoke;
import io.cairn.statemachine.command.Growth;
import io.cairn.statemachine.command.Operation;
import io.cairn.statemachine.command.Operation.Txn;
import io.cairn.statemachine.command.Outcome.Reason;
import org.jspecify.annotations.Nullable;

/** Decides which commands an alarm blocks. As in etcd, both branches of a transaction are considered. */
final class AlarmRules {
    private AlarmRules() {}

    static @Nullable Reason rejection(Membership membership, Command command) {
        if (membership.alarms().isEmpty()) {
            return null;
        }
        if (membership.alarmed(Alarm.Type.CORRUPT) && changesKeys(command)) {
            return Reason.CORRUPT;
        }
        return membership.alarmed(Alarm.Type.NOSPACE) && Growth.of(command) > 0 ? Reason.NO_SPACE : null;
    }

    /** A timer that found no space would be lost, so timers wait for the alarm to clear. */
    static boolean allowsTimers(Membership membership) {
        return membership.alarms().isEmpty();
    }

    /** Whether old records are trimmed. That frees space. */
    static boolean allowsExpiry(Membership membership) {
        return !membership.alarmed(Alarm.Type.CORRUPT);
    }

    private static boolean changesKeys(Command command) {
        return Growth.of(command) > 0
                || command instanceof ApplicationCommand
                || command instanceof Compact
                || command instanceof LeaseRevoke
                || command instanceof LeaseExpire
                || command instanceof Operation operation
                        && operation.contains(inner -> !(inner instanceof Operation.Range || inner instanceof Txn));
    }
}
