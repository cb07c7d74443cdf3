/**
 * Monitors free disk space, and keeps the Raft log from exhausting it. Start with
 * {@link io.cairn.consensus.disk.DiskWatch}, which measures the space, and
 * {@link io.cairn.consensus.disk.DiskPressure}, which reacts to a shortage.
 *
 * <h2>A full disk affects only one peer</h2>
 *
 * <p>A Ratis follower cannot reject entries, so one full disk would stop the cluster. In Cairn, a peer that is low on
 * space transfers leadership. With even less space, it only votes and receives heartbeats. Writes continue as long as a
 * majority has free space, and the full peer catches up later. The thresholds are settings, which
 * {@code docs/guides/troubleshoot.md} describes.
 *
 * <h2>Each peer times its own disk</h2>
 *
 * <p>The leader cannot distinguish a follower's hung disk from a link that drops large frames. Each peer therefore
 * times one small synchronous write per second ({@code DiskProbe}), and watches the progress of its Raft log and its
 * apply thread ({@code HealthMonitor}). {@code cairn doctor} blames the network only if the member reports no stall. The
 * cost is one fsync per second, even on an idle peer.
 */
@NullMarked
package io.cairn.consensus.disk;

import org.jspecify.annotations.NullMarked;
