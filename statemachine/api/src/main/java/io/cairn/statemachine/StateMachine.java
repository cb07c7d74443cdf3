package io.cairn.statemachine;

import io.cairn.common.Bytes;

/**
 * Executes an application's commands. Its state is what it writes through the {@link Transaction}, which Cairn stores,
 * snapshots and backs up.
 *
 * <p>Every peer runs every command in log order and must produce the same changes and result. A machine must therefore
 * depend only on its arguments, not on the clock, randomness, files, the network or mutable fields.
 */
@FunctionalInterface
public interface StateMachine {
    /**
     * Runs one command on the apply thread, blocking all other writes in the cluster. Never called concurrently within
     * a peer.
     *
     * <p>Whatever it throws undoes the command and is reported to the submitter, and must be thrown on every peer alike.
     * The exception is a {@link VirtualMachineError}: running out of heap or stack differs between peers, so it stops
     * this peer.
     *
     * @param command as it was submitted
     * @return the result, delivered only to the submitter
     * @throws Rejection if the command is not acceptable
     */
    Bytes apply(Bytes command, Transaction transaction);

    /**
     * Responds to a query from the state after one log entry. Runs on one peer only, concurrently with other queries and
     * with {@link #apply}, and writes nothing to the log.
     *
     * @throws Rejection if the query is not acceptable
     */
    default Bytes query(Bytes query, Keys keys) {
        throw new Rejection("this state machine has no queries");
    }

    /**
     * Runs a timer of {@link Transaction#schedule}, by the rules of {@link #apply}. If it throws, its changes are undone,
     * the peers log a warning, and the timer is not run again.
     */
    default void onTimer(Bytes id, Transaction transaction) {
        throw new Rejection("this state machine has no timers");
    }

    /**
     * Identifies this machine for the life of its cluster: a peer with another one refuses to start. By default the name
     * of the class; override it to rename the class.
     */
    default String name() {
        // The names of lambdas and proxies continue with a part that differs between runs.
        String name = getClass().getName();
        int generated = name.indexOf("$$");
        return generated < 0 ? name : name.substring(0, generated);
    }

    /** At least 1. Raise it whenever a command gets a different effect; see {@link Transaction#version}. */
    default int version() {
        return 1;
    }
}
