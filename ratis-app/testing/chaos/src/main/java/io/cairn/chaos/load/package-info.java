/**
 * Clients that send random requests to the cluster under test and record the responses.
 *
 * <p>Alongside the clients of keys, leases and watches, Java clients with retries and failover use logs and a state
 * machine:
 *
 * <ul>
 *   <li>Appends are sent individually, in batches, at an expected position, under a tag condition, and under the guard
 *       of a lock that is being released. Logs are trimmed, and have retention by record count.
 *   <li>Commands succeed, are rejected, throw an exception, or change timers. The state machine records each command
 *       and timer in a log, so the checks for logs cover them too. Pipelined commands must be applied in the order in
 *       which they were sent.
 *   <li>Consumers take over cursors and shards from each other, pause, lose their leases, and have handlers that fail.
 *       They must copy each record exactly once.
 *   <li>Queue workers join, pause and die, and some jobs are delayed, fail or miss their deadline. Each job must be
 *       copied exactly once.
 *   <li>Subscribers read from each peer and across failovers. At the end, the test reads every peer in full.
 * </ul>
 */
@NullMarked
package io.cairn.chaos.load;

import org.jspecify.annotations.NullMarked;
