package io.cairn.store.cluster;

import io.cairn.store.command.Command;
import io.cairn.store.command.Command.Compact;
import io.cairn.store.command.Command.LeaseExpire;
import io.cairn.store.command.Command.LeaseRevoke;
import io.cairn.store.command.Command.MachineCommand;
import io.cairn.store.command.GrowthEstimate;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.model.Alarm;
import org.jspecify.annotations.Nullable;

/** Decides which commands an alarm blocks. As in etcd, both branches of a transaction are considered. */
public final class AlarmRules {
    private AlarmRules() {}

    public static @Nullable Reason rejection(ClusterMetadata clusterMetadata, Command command) {
        if (clusterMetadata.alarms().isEmpty()) {
            return null;
        }
        if (clusterMetadata.alarmed(Alarm.Type.CORRUPT) && changesKeys(command)) {
            return Reason.CORRUPT;
        }
        return clusterMetadata.alarmed(Alarm.Type.NOSPACE) && GrowthEstimate.of(command) > 0 ? Reason.NO_SPACE : null;
    }

    /**
     * Returns whether timers may fire and data may expire. Both can free space, so only a CORRUPT alarm suspends them.
     */
    public static boolean allowsTimers(ClusterMetadata clusterMetadata) {
        return !clusterMetadata.alarmed(Alarm.Type.CORRUPT);
    }

    private static boolean changesKeys(Command command) {
        return GrowthEstimate.of(command) > 0
                || command instanceof Command.LeaseGrant
                || command instanceof MachineCommand
                || command instanceof Compact
                || command instanceof LeaseRevoke
                || command instanceof LeaseExpire
                || command instanceof Operation operation
                        && operation.contains(inner -> !(inner instanceof Operation.Range || inner instanceof Txn));
    }
}
