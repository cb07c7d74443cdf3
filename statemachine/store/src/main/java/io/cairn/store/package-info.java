/**
 * The replicated state of a peer. It is kept in one RocksDB database, which only the apply thread writes and which
 * other threads read through a {@link io.cairn.store.View}. Start with {@link io.cairn.store.Store}. {@code docs/internals/architecture.md}
 * describes the layers of the subpackages.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>One failing command stops all peers. Guarded by {@code Execution}. Tested by {@code BatchRulesTest}.
 *   <li>Dead rows of logs or of the state machine fill the quota, or stay on the disk. Guarded by
 *       {@code UsageRow}, {@code Quota} and {@code Reclaimer}. Tested by {@code UserDataTest},
 *       {@code MachineQuotaIT} and {@code LogQuotaIT}.
 * </ul>
 */
@NullMarked
package io.cairn.store;

import org.jspecify.annotations.NullMarked;
