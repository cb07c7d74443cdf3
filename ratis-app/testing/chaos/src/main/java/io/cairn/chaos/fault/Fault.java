package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.testkit.Network;
import java.time.Duration;
import java.util.Set;

/** A fault whose random parameters are already chosen. Its string form lists them. */
public sealed interface Fault
        permits BitRot,
                ChangeCode,
                ControlFault,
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

    /**
     * The election timeout of the peers. It equals their default, but is set explicitly because reproducing a run
     * depends on it.
     */
    Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** Returns the network capabilities that the fault requires. */
    default Set<Network.Capability> requiredCapabilities() {
        return Set.of();
    }

    /** Returns whether this machine has the tools that the fault needs. */
    default boolean isSupported() {
        return true;
    }

    /** Returns the minimum number of peers required. */
    default int peers() {
        return PEERS;
    }

    /** Returns whether the cluster must be secure. */
    default boolean needsTls() {
        return false;
    }

    /**
     * Returns whether peers must keep several segments of the Raft log. Otherwise they purge it as often as possible.
     */
    default boolean needsLongRaftLog() {
        return false;
    }

    /**
     * Returns whether the fault is a hostile client. Such a fault needs large keys to read. It also needs a healthy
     * cluster, because the well-behaved client that runs alongside the attack could otherwise fail for unrelated
     * reasons.
     */
    default boolean isHostileClient() {
        return false;
    }

    /**
     * Returns whether the fault replaces the cluster. Such a fault needs a healthy cluster to take its backups from.
     */
    default boolean isDisaster() {
        return false;
    }

    /**
     * Returns whether the fault checks progress while it lasts. Such a fault takes as long as two other faults, so it
     * is the only fault of its run.
     */
    default boolean isLasting() {
        return false;
    }

    /**
     * Returns whether the fault changes a peer's clock. Peers see a corrected clock only seconds later, so a second
     * fault of this kind would leave most clocks wrong.
     */
    default boolean isClockJump() {
        return false;
    }

    /** Prepares the cluster for the fault. It is called before the first peer starts. */
    default void prepare(FaultContext context) {}

    /** Returns whether the fault can be injected into a running cluster that was not prepared for it. */
    default boolean canInject(ClusterUnderTest running) {
        return true;
    }

    /** Injects the fault and blocks for its duration. The run heals anything still broken afterwards. */
    void inject(FaultContext context);

    /**
     * Returns whether a peer may lose its data in this fault. A second loss before it recovers would destroy the
     * majority, which no cluster survives.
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
