/**
 * A peer's data directory, with its layout, its lock, its identity, and the marker files that record why the peer
 * stopped. Start with {@link io.cairn.consensus.directory.DataDirectory}.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A startup without {@code --initial-} settings changes a member's peer URL. Guarded by {@code PersistedSettings}
 *       and {@code MemberPublisher}. Tested by {@code LaterStartIT} and {@code InstallersTest}.
 *   <li>The advice for a corrupt directory deletes the last copy, or bootstraps an empty cluster. Guarded by
 *       {@code DirectoryReset} and {@code FirstStart}. Tested by {@code DirectoryResetIT}, {@code FirstStartIT} and
 *       {@code OutageAdviceIT}.
 *   <li>A copy and its source form a majority against the only correct peer. Guarded by {@code CopySources} and
 *       {@code IndependentMajority}. Tested by {@code DivergenceCheckTest} and {@code FullCheckIT}.
 * </ul>
 */
@NullMarked
package io.cairn.consensus.directory;

import org.jspecify.annotations.NullMarked;
