/**
 * The data that {@code cairn backup restore} leaves in a data directory, and the bootstrap of a new cluster from that
 * data. Start with {@code RestoredBootstrap}. {@code docs/internals/decisions.md} explains why the IDs and the first
 * revision are chosen only at the first startup.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>Members restored from different backups form one cluster. Guarded by {@code RestoredInitialMembers} and
 *       {@code RestoredBootstrap}. Tested by {@code RestoredInitialMembersTest} and {@code RestoreIT}.
 *   <li>A second restore reuses revisions. Guarded by {@code FirstRevision}. Tested by
 *       {@code RestoredInitialMembersTest} and {@code RestoreIT}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.restore;

import org.jspecify.annotations.NullMarked;
