/**
 * Detects whether this peer's data differs from that of the other members, and stops the peer for a repair if it does.
 * Start with {@code DivergenceCheck}, which compares running checksums continuously, and {@code FullChecks}, which
 * verifies all data periodically. Each member judges only itself. {@code docs/internals/decisions.md} explains the
 * running checksum.
 *
 * <h2>The state machine has its own checksums</h2>
 *
 * <p>The request that carries the running checksum also carries hashes of the state machine's results, and a checksum
 * of its changes alone. If that second checksum differs too, the cause is the application's code, so the state machine
 * is suspended and other writes continue. The results that sessions and idempotency keys store are excluded from the
 * checksums of the data ({@code LocalRows}), because they may differ between peers that have equal data.
 *
 * <h2>A full check starts and reports through the Raft log</h2>
 *
 * <p>A full check starts with an entry, which gives all members the same state to hash without a separate protocol.
 * Each member hashes its state after that entry, and verifies its files. A large store takes one such round for each part, so that no
 * state stays pinned for long. The reports are entries too, so
 * the result and the schedule survive restarts, and a peer that stops has recorded the reason. The cost is that no
 * check can run without a majority.
 *
 * <p>Only a new cluster version may change {@code StateHash}, because a peer whose hash differs from the majority's
 * discards its store. If no majority agrees, no store is replaced until an operator clears the alarm. During that time
 * only the leader sends snapshots, so that the operator can choose whose data is copied.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A peer diverges unnoticed, or is repaired from a bad copy or in a loop. Guarded by {@code DivergenceCheck},
 *       {@code StoreRepair} and {@code RepairEvidence}. Tested by {@code RunningChecksumTest},
 *       {@code DivergenceCheckTest}, {@code OpenedStateTest} and {@code SelfRepairIT}.
 *   <li>A state machine makes peers diverge. Guarded by {@code DivergenceCheck}. Tested by {@code DivergenceCheckTest}
 *       and {@code FaultsIT}.
 *   <li>Healthy members seem to differ in a full check. Guarded by {@code CheckWorker} and {@code StateHash}. Tested by
 *       {@code StateHashTest} and {@code FullCheckIT}.
 * </ul>
 */
@NullMarked
package io.cairn.server.integrity;

import org.jspecify.annotations.NullMarked;
