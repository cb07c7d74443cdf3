/**
 * The interfaces between Cairn's consensus logic and the Raft library. {@code io.cairn.consensus.ratis} connects them
 * to Ratis. Start with {@link io.cairn.consensus.raft.RaftState} for the current term and leader,
 * {@link io.cairn.consensus.raft.LeaderRaftLog} for appends, and {@link io.cairn.consensus.raft.EntryConsumer} for
 * committed entries.
 */
@NullMarked
package io.cairn.consensus.raft;

import org.jspecify.annotations.NullMarked;
