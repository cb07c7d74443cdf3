/**
 * Runs the commands and timers of the application's state machine, each in a transaction. Start with
 * {@code MachineRunner}, which makes the calls, and {@code MachineRules}, which stores the code and the suspension.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>New code changes the result of an old command. Guarded by {@code MachineRules} and {@code MachineJournal}.
 *       Tested by {@code KeptCodeIT}, {@code MachineSupervisorTest} and {@code PoisonIT}.
 * </ul>
 */
@NullMarked
package io.cairn.store.machine;

import org.jspecify.annotations.NullMarked;
