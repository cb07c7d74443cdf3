package io.cairn.statemachine;

import io.cairn.common.Bytes;

/**
 * Executes an application's commands. Its state is what it writes through the {@link Transaction}, which Cairn stores,
 * snapshots and backs up.
 *
 * <p>Every peer runs every command in the order of the Raft log and must produce the same changes and result. A state
 * machine must therefore depend only on its arguments, not on the clock, randomness, files, the network or mutable
 * fields.
 */
@FunctionalInterface
public interface StateMachine {
    /**
     * Runs one command, blocking all other writes in the cluster. Never called concurrently within a peer.
     *
     * <p>Anything that this method throws undoes the command and is reported to the submitter, and must be thrown
     * identically on every peer. A call that takes more than ten seconds or ends in a {@link VirtualMachineError} has
     * stalled instead. If it does so on every peer, it changes nothing, and the state machine is suspended.
     *
     * @param command the command as it was submitted
     * @return the result, delivered only to the submitter
     * @throws Rejection if the command is not acceptable
     */
    Bytes apply(Bytes command, Transaction transaction);

    /**
     * Responds to a query from the state after one Raft log entry. Runs on one peer only, concurrently with other
     * queries and with {@link #apply}, and writes nothing to the Raft log.
     *
     * @throws Rejection if the query is not acceptable
     */
    default Bytes query(Bytes query, Keys keys) {
        throw new Rejection("this state machine has no queries");
    }

    /**
     * Runs a timer that was set with {@link Transaction#schedule}, under the same rules as {@link #apply}. If this
     * method throws, its changes are undone, the failure is reported to the operator, and the timer is kept as failed. Failed timers run again after the code has changed, or when an operator retries them.
     */
    default void onTimer(Bytes id, Transaction transaction) {
        throw new Rejection("this state machine has no timers");
    }

    /**
     * Identifies this state machine for the life of its cluster: code with another name is refused. Defaults to the
     * class name; override this method to keep the name when renaming the class.
     */
    default String name() {
        // The names of lambdas and proxies continue with a part that differs between runs.
        String name = getClass().getName();
        int generated = name.indexOf("$$");
        return generated < 0 ? name : name.substring(0, generated);
    }

    /**
     * The version of this state machine, at least 1. An embedded state machine must raise it whenever the effect of a
     * command changes; see {@link Transaction#version}. Code from a file need not, since each command runs with the
     * code that was active at its place in the Raft log.
     */
    default int version() {
        return 1;
    }
}
