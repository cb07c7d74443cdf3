/**
 * Hosts the application's state machine. This package loads and activates its code, serves commands and queries, and
 * handles calls that stall or diverge between peers. Start with {@code MachineHost}. {@code MachineSupervisor} runs the calls,
 * and {@code Deployment} puts new code into the Raft log.
 *
 * <h2>Apply timeouts are resolved out of band</h2>
 *
 * <p>Whether a call finishes in time depends on the peer, so the members must agree to skip it. They cannot agree
 * through the Raft log, because an entry with that decision would wait behind the stalled call. Each peer therefore
 * records the stall on its disk ({@code MachineJournal}), and then queries the other members ({@code StallVerdict}). A
 * peer has <em>passed</em> an entry once all of the entry's calls have returned on that peer. After it has recorded a
 * stall, a peer may pass the entry only in agreement with the other members.
 *
 * <p>The entry is skipped automatically only if all voters have stalled. A majority is not enough, because any one
 * voter may have returned the result to a client. Counting instructions would be deterministic, but is not possible
 * inside the JDK or in an embedded state machine.
 *
 * <p>The record of passed entries is synced twice per second. It can be wrong only if every member that passed an entry
 * loses power within that interval, and the same call then stalls on all members.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A command of an application stops every peer. Guarded by {@code Submissions}, {@code CommandTransaction} and
 *       {@code MachineSupervisor}. Tested by {@code PoisonIT}, {@code StateMachineTest} and {@code MachineSupervisorTest}.
 * </ul>
 */
@NullMarked
package io.cairn.server.machine;

import org.jspecify.annotations.NullMarked;
