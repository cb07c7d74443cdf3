package io.cairn.client.admin;

import io.cairn.api.admin.VersionSet;

/**
 * The versions that are active in a cluster, or the highest versions that a peer can run.
 *
 * @param cluster the cluster version, which determines which commands may enter the Raft log
 * @param machineName the state machine's name, or empty without a state machine
 * @param machineVersion the state machine's version, or 0 without a state machine
 */
public record VersionInfo(int cluster, String machineName, int machineVersion) {
    static VersionInfo of(VersionSet wire) {
        return new VersionInfo(wire.getCluster(), wire.getMachineName(), wire.getMachineVersion());
    }

    /** Returns whether the cluster version or the state machine's version is higher than in {@code other}. */
    public boolean exceeds(VersionInfo other) {
        return cluster > other.cluster || machineVersion > other.machineVersion;
    }

    /** Returns a human-readable description, for example {@code cluster version 5 and Bank version 3}. */
    @Override
    public String toString() {
        return "cluster version " + cluster
                + (machineVersion == 0 ? "" : " and " + machineName + " version " + machineVersion);
    }
}
