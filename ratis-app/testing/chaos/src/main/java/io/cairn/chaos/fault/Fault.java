package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.testkit.Network;
import java.time.Duration;
import java.util.Set;

/** A fault whose random parameters are already chosen; its string form lists them. */
public sealed interface Fault
        permits BitRot,
                ChangeCode,
                CrashPoints,
                Disaster,
                DiskFault,
                DropWrite,
                FileFault,
                HostileClient,
                LastingFault,
                MemberFault,
                NetworkFault,
                ProcessFault,
                PurgeStorm,
                RenewCertificates,
                SyncError {
    /** The cluster size, unless a fault needs more peers. */
    int PEERS = 3;

    /** The peers' default, set explicitly because reproducing a run depends on it. */
    Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** The network capabilities that the fault requires. */
    default Set<Network.Capability> requiredCapabilities() {
        return Set.of();
    }

    /** Whether the tools that it needs are on this machine. */
    default boolean isSupported() {
        return true;
    }

    /** The minimum number of peers required. */
    default int peers() {
        return PEERS;
    }

    /** Whether the cluster must be secure. */
    default boolean needsTls() {
        return false;
    }

    /** Whether peers must keep several segments of the Raft log. Otherwise they purge it as often as possible. */
    default boolean needsLongRaftLog() {
        return false;
    }

    /**
     * Such a fault needs large keys to read, and a healthy cluster: otherwise the quiet client could fail for other
     * reasons.
     */
    default boolean isHostileClient() {
        return false;
    }

    /** Such a fault replaces the cluster. It needs a healthy one to take its backups from. */
    default boolean isDisaster() {
        return false;
    }

    /** Such a fault checks progress while it lasts. It takes as long as two others, so it has a run to itself. */
    default boolean isLasting() {
        return false;
    }

    /** Peers see a corrected clock only seconds later, so a second such fault would leave most clocks wrong. */
    default boolean isClockJump() {
        return false;
    }

    /** Called before the first peer starts. */
    default void prepare(FaultContext context) {}

    /** Whether the fault can be injected into a running cluster that was not prepared for it. */
    default boolean canInject(ClusterUnderTest running) {
        return true;
    }

    /** Injects the fault and blocks for its duration. The run heals anything still broken afterwards. */
    void inject(FaultContext context);

    /**
     * Whether a peer may lose its data. A second loss before it recovers would destroy the majority, which no cluster
     * survives.
     */
    default boolean mayLoseData() {
        return false;
    }

    /** Which peers a fault hits. */
    enum Target {
        LEADER,
        FOLLOWER,
        ANY,
        ALL
    }
}
