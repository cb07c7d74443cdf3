package io.cairn.store.model;

import io.cairn.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * The versions that are active in a cluster. An upgrade never lowers them, but activating older stored code can lower
 * the state machine's version.
 *
 * @param cluster see {@link ClusterVersion}
 * @param machine null until a state machine has been activated
 */
public record Versions(int cluster, @Nullable Machine machine) {
    /** The versions of an empty store. */
    public static final Versions INITIAL = new Versions(ClusterVersion.OLDEST, null);

    /**
     * Identifies a state machine.
     *
     * @param name see {@link StateMachine#name}
     * @param version see {@link StateMachine#version}
     */
    public record Machine(String name, int version) {
        /**
         * Validates the version.
         *
         * @throws IllegalArgumentException if the version is below 1
         */
        public Machine {
            if (version < 1) {
                throw new IllegalArgumentException("the version of " + name + " must be at least 1, not " + version);
            }
        }

        public static Machine of(StateMachine machine) {
            return new Machine(machine.name(), machine.version());
        }

        public static @Nullable Machine read(ByteReader in) {
            int version = (int) in.readVarint();
            return version == 0 ? null : new Machine(in.readText(), version);
        }

        public static void write(ByteWriter out, @Nullable Machine machine) {
            if (machine == null) {
                out.writeVarint(0);
            } else {
                out.writeVarint(machine.version).writeText(machine.name);
            }
        }
    }

    /**
     * Returns whether the rules of {@link ClusterVersion#V1_1} apply. Until then, every entry must have the effect that
     * it has in Cairn 1.0.
     */
    public boolean hasV11() {
        return cluster >= ClusterVersion.V1_1;
    }

    /** Returns whether the rules of {@link ClusterVersion#V2_0} apply. */
    public boolean hasV20() {
        return cluster >= ClusterVersion.V2_0;
    }

    /** Returns whether the rules of {@link ClusterVersion#V2_1} apply. */
    public boolean hasV21() {
        return cluster >= ClusterVersion.V2_1;
    }

    /** See {@code Transaction.version}. */
    public int machineVersion() {
        return machine == null ? 1 : machine.version();
    }

    /** Returns why a peer with the given state machine (null for none) must not apply entries, or null if it may. */
    public @Nullable String mismatchWith(@Nullable StateMachine own) {
        if (machine == null) {
            return null;
        }
        if (own == null || !own.name().equals(machine.name())) {
            return "the cluster runs the state machine " + machine.name() + ", and this peer was started "
                    + (own == null ? "without one" : "with " + own.name());
        }
        return own.version() >= machine.version()
                ? null
                : "the cluster runs version " + machine.version() + " of its state machine " + machine.name()
                        + ", and this peer was started with version " + own.version();
    }

    /**
     * Returns these versions raised to the given versions. A version that is not higher than the active version is
     * ignored.
     */
    public Versions raisedTo(int nextCluster, @Nullable Machine nextMachine) {
        Machine active = machine == null || nextMachine != null && nextMachine.version() > machine.version()
                ? nextMachine
                : machine;
        return new Versions(Math.max(cluster, nextCluster), active);
    }
}
