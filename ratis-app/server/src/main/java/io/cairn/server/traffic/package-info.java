/**
 * In-memory records of this peer's client requests, for {@code cairn top}, {@code cairn requests} and
 * {@code cairn history}. Start with {@link io.cairn.server.traffic.TrafficMonitor}.
 *
 * <h2>Traffic is recorded only on demand</h2>
 *
 * <p>Counting every request by key and client would cost CPU time all day for a few minutes of use. A peer therefore
 * records traffic only while {@code cairn top} or {@code cairn requests} polls it. Recording cannot be left on by
 * accident, but past traffic is unavailable.
 *
 * <p>Only the author of each revision is always recorded, in a ring buffer of 2.4 MB ({@code RevisionAuthors}). A
 * restart loses this buffer. Replicating the authors would enlarge every entry of the Raft log.
 */
@NullMarked
package io.cairn.server.traffic;

import org.jspecify.annotations.NullMarked;
