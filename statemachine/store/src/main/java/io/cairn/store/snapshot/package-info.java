/**
 * Creates, verifies and stores snapshots. A snapshot is a checkpoint of the store with a
 * {@link io.cairn.common.snapshot.Manifest}. It is created while entries continue to be applied. Start with
 * {@link io.cairn.store.snapshot.SnapshotStore}.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A snapshot rolls the state back. Guarded by {@code SnapshotStore} and {@code Store}. Tested by
 *       {@code SnapshotStoreTest}, {@code LifecycleTest} and {@code ApplierTest}.
 *   <li>A snapshot is used before it is verified and synced. Guarded by {@code IncomingSnapshot} and {@code Store}.
 *       Tested by {@code IncomingSnapshotTest} and {@code InstallPowerLossIT}.
 *   <li>A checksum is taken from another file of the same name. Guarded by {@code Checksums}. Tested by
 *       {@code ChecksumsTest} and {@code RocksCheckpointTest}.
 *   <li>A snapshot keeps a link to another database's file. Guarded by {@code Checkpoint}. Tested by
 *       {@code IncrementalSnapshotTest}.
 * </ul>
 */
@NullMarked
package io.cairn.store.snapshot;

import org.jspecify.annotations.NullMarked;
