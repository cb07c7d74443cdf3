package io.cairn.store.cluster;

import io.cairn.store.command.OnCorruption;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Versions;

/** Decides what an alarm blocks. As in etcd, both branches of a transaction are considered. */
public final class AlarmRules {
    private AlarmRules() {}

    /**
     * Returns whether a command may add data.
     *
     * @param versions from cluster version 7 on, a cursor commit always may
     */
    public static boolean hasSpace(ClusterMetadata cluster, Terms command, Versions versions) {
        return !cluster.alarmed(Alarm.Type.NOSPACE) || (versions.hasV11() && command.has(Trait.COMMITS_CURSOR));
    }

    /** Throws a {@link CommandRejectedException} if an alarm blocks the command. */
    public static void check(ClusterMetadata cluster, Terms command, boolean hasSpace) {
        CommandRejectedException.require(
                command.onCorruption() == OnCorruption.RUNS || !cluster.alarmed(Alarm.Type.CORRUPT), Reason.CORRUPT);
        CommandRejectedException.require(hasSpace || command.growthBytes() == 0, Reason.NO_SPACE);
    }

    /** Returns whether timers may fire and data may expire. Both can free space, so only a CORRUPT alarm suspends them. */
    public static boolean allowsTimers(ClusterMetadata cluster) {
        return !cluster.alarmed(Alarm.Type.CORRUPT);
    }
}
