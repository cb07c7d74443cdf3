package io.cairn.statemachine;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;

/**
 * Application code that runs on every peer and executes commands. The state of a state machine is the data that it
 * writes through the {@link Transaction}. Cairn stores this data, and includes it in snapshots and backups.
 *
 * <pre>{@code
 * public final class Counter implements StateMachine {
 *     private static final Bytes COUNT = Bytes.utf8("count");
 *
 *     public Bytes apply(Bytes command, Transaction transaction) {
 *         Bytes before = transaction.get(COUNT);
 *         long sum = (before == null ? 0 : Long.parseLong(before.text())) + Long.parseLong(command.text());
 *         Bytes after = Bytes.utf8(Long.toString(sum));
 *         transaction.put(COUNT, after);
 *         return after;
 *     }
 * }
 * }</pre>
 *
 * <p>A state machine must be deterministic. Every peer runs every command in the order of the Raft log, and must
 * produce the same changes and the same result. The code must therefore depend only on its arguments, and not on the
 * clock, random numbers, files, the network or mutable fields.
 *
 * <p>Cairn rejects code that keeps state in a field, such as a counter or a {@code HashMap}, because that state is lost
 * at a restart. For state in memory, use the client's {@code LogReplica}. Declare a field as {@code transient} if it changes but never affects a result, such as a cache.
 */
@FunctionalInterface
public interface StateMachine {
    /**
     * Runs one command. The call blocks all other writes in the cluster. A peer never calls this method concurrently.
     *
     * <p>If this method throws, the command's changes are rolled back, and the submitter receives the failure. The
     * method must throw identically on every peer.
     *
     * <p>A call is stalled if it takes more than ten seconds or throws a {@link VirtualMachineError}. Cairn does not
     * treat a stall as a failed command, because other peers may complete the same call. If the call stalls on every
     * voter, it changes nothing, and the cluster suspends the state machine.
     *
     * @param command the command as it was submitted
     * @param transaction access to the state, which is valid only during this call
     * @return the result, which only the submitter receives
     * @throws Rejection to reject the command
     */
    Bytes apply(Bytes command, Transaction transaction);

    /**
     * Runs a read-only query on a consistent view of the state as of one Raft log entry. A query runs on one peer only,
     * concurrently with other queries and with {@link #apply}, and writes nothing to the Raft log. The default
     * implementation rejects every query.
     *
     * @throws Rejection to reject the query
     */
    default Bytes query(Bytes query, Keys keys) {
        throw new Rejection("this state machine has no queries");
    }

    /**
     * Runs a timer that was set with {@link Transaction#schedule}, under the same rules as {@link #apply}. If this
     * method throws, its changes are rolled back, the failure is reported to the operator, and the timer is kept as
     * failed. Failed timers run again after the code has changed, or when an operator retries them. The default
     * implementation always throws.
     */
    default void onTimer(Bytes id, Transaction transaction) {
        throw new Rejection("this state machine has no timers");
    }

    /**
     * Checks that this code can handle a timer that earlier code has scheduled. {@code cairn machine reload} and
     * {@code cairn machine activate} call this method for the pending and the failed timers, and reject the code if it
     * throws. The default implementation accepts every timer.
     */
    default void checkTimer(Bytes id) {}

    /**
     * Returns the name under which a command is measured and permitted, or an empty string if it has none. A role with
     * write permission on the key {@code cairn:machine/NAME} may run the commands with that name. The rules of {@link
     * #apply} hold for this method, and anyone who can read the metrics sees the names.
     */
    @Preview
    default String nameOfCommand(Bytes command) {
        return "";
    }

    /** Like {@link #nameOfCommand}, for a query and read permission. */
    @Preview
    default String nameOfQuery(Bytes query) {
        return "";
    }

    /** Like {@link #nameOfCommand}, for the metrics of a timer. */
    @Preview
    default String nameOfTimer(Bytes id) {
        return "";
    }

    /**
     * Returns the name that identifies this state machine for the lifetime of its cluster. The cluster rejects code
     * with a different name. The default is the class name. Override this method to keep the name when you rename the
     * class.
     */
    default String name() {
        // The names of lambdas and proxies have a suffix that differs between runs.
        String name = getClass().getName();
        int generated = name.indexOf("$$");
        return generated < 0 ? name : name.substring(0, generated);
    }

    /**
     * Returns the version of this state machine, which is at least 1. An embedded state machine is one that the
     * application passes to its peer as an object. Such a state machine must increase its version whenever the effect
     * of a command changes, as described in {@link Transaction#version}. Code that is loaded from a file can keep its
     * version, because each command runs with the code that was active at its index in the Raft log.
     */
    default int version() {
        return 1;
    }
}
