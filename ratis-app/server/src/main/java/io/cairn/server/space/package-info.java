/**
 * Limits the size of the store through the quota and its alarm, compaction, garbage collection and defragmentation.
 * Start with {@link io.cairn.server.space.SpaceMaintenance}.
 *
 * <h2>The NOSPACE alarm clears automatically</h2>
 *
 * <p>In etcd, an operator has to compact, defragment and then clear the alarm. In Cairn, a peer that has raised the
 * alarm also rewrites its files to reclaim space, and clears the alarm when usage falls below 90% of the quota
 * ({@code Quota}). After each rewrite, it pauses for twenty times the duration of that rewrite, or until the next
 * compaction. The alarm can clear while a rewrite is running. An alarm that an operator has raised is not cleared
 * automatically.
 *
 * <p>The quota is approximate. The size is measured every 200 ms, or every 2 s on an idle peer, and estimated in
 * between.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A peer over its quota raises the NOSPACE alarm, and never learns that it could clear it. Guarded by
 *       {@code Quota}. Tested by {@code QuotaTest}.
 * </ul>
 */
@NullMarked
package io.cairn.server.space;

import org.jspecify.annotations.NullMarked;
