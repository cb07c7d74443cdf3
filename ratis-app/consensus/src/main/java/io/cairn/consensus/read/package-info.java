/**
 * Linearizable reads, which depend on no clock and add no entry to the Raft log. Start with
 * {@link io.cairn.consensus.read.LinearizableReads}. On the leader, {@code ReadIndex} confirms the leadership with a
 * majority. The handlers in this package run on the network thread, because a thread switch would cost more than they
 * do, so they must never block.
 *
 * <h2>Staleness is measured from a confirmed read</h2>
 *
 * <p>Clients can limit how stale a serializable read may be. A heartbeat cannot prove freshness, because the peer knows
 * only when it arrived and not when it was sent. The peer therefore runs the same round as for a linearizable read, and
 * measures the age from the start of that round ({@code Freshness}). Reads share the result until it is too old for
 * them. This costs few round trips, and none if no client limits staleness.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A linearizable read misses a write. Guarded by {@code ReadIndex} and {@code TermQuorum}. Tested by
 *       {@code ReadIndexTest}, {@code TermQuorumTest} and {@code ReadBarrierIT}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.read;

import org.jspecify.annotations.NullMarked;
