/**
 * The write path into the Raft log. A write passes these checks in order, cheapest and most certain first. The first
 * five are in the module {@code cairn-server}:
 *
 * <ol>
 *   <li>{@code RequestLimiter}: the message is not too large.
 *   <li>{@code RoleInterceptor}: this peer is serving clients and is not a learner.
 *   <li>{@code Authorization}: the caller may call the method.
 *   <li>{@code KvValidation} and similar classes: the request is valid.
 *   <li>{@code Quota}: the store and the disks have space for it.
 *   <li>{@link io.cairn.consensus.propose.Proposer}: the command fits into an entry,
 *       {@link io.cairn.consensus.propose.Proposer.Admission} accepts it (the Raft log has space, this peer is not far
 *       behind), and the queue is not full. A full queue rejects the client with the longest backlog.
 *   <li>{@link io.cairn.consensus.propose.GroupCommit} and the Raft log, on the leader: the batch's term is the
 *       leader's term. The client does not see a rejection here; the batch is resent to the next leader.
 *   <li>The store, on every peer at apply time: the user has permission, no alarm forbids the write, and it does not
 *       use too much heap.
 * </ol>
 *
 * <p>A rejection before the last step leaves nothing in the Raft log, so the client learns that the write had no
 * effect.
 */
@NullMarked
package io.cairn.consensus.propose;

import org.jspecify.annotations.NullMarked;
