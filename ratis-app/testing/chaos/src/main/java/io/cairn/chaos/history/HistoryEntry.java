package io.cairn.chaos.history;

import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import java.util.List;

/**
 * One entry of a run's history. All times are {@link System#nanoTime()} of the one JVM that ran the clients, in
 * nanoseconds, and mean nothing in another run.
 */
public sealed interface HistoryEntry
        permits HistoryEntry.Began,
                Invocation,
                LogCall,
                HistoryEntry.WatchOpened,
                HistoryEntry.WatchReceived,
                HistoryEntry.WatchClosed,
                HistoryEntry.PeerHash,
                HistoryEntry.PeerSample,
                HistoryEntry.PeerStarted,
                HistoryEntry.Restored,
                HistoryEntry.FirstState,
                HistoryEntry.InjectedFault,
                HistoryEntry.Healed {
    /**
     * The start of a run, with an empty store. Responses at lower revisions reflect an earlier run.
     *
     * @param revision the revision of the empty store
     */
    record Began(long revision, long at) implements HistoryEntry {}

    /**
     * All peers were destroyed, and new ones are about to start from a copy of an earlier state. This begins a new
     * timeline: whatever is sent from now on goes to the new cluster.
     *
     * @param source describes the copy: a backup, a snapshot file or a surviving directory
     * @param taken a time in the timeline that the copy was taken from
     * @param revisionMin the lowest revision whose state the copy may hold
     * @param revisionMax the highest revision whose state the copy may hold
     */
    record Restored(String source, long taken, long revisionMin, long revisionMax, long at) implements HistoryEntry {}

    /**
     * The initial state of a peer of a restored cluster.
     *
     * @param revision the oldest revision that the peer has
     * @param keys all keys at that revision
     */
    record FirstState(String peer, long revision, RangeResponse keys, long at) implements HistoryEntry {}

    /**
     * A fault was injected.
     *
     * @param kind its name in the list of faults, such as "kill-leader"
     * @param target the cluster's peers at the time
     * @param detail the parameters needed to reproduce it
     * @param network whether it disturbs the links between peers
     * @param began the start time
     * @param ended the end time, which equals {@code began} for an instantaneous fault.
     */
    record InjectedFault(String kind, String target, String detail, boolean network, long began, long ended)
            implements HistoryEntry {}

    /**
     * All faults have been healed. Liveness is measured from this point in time.
     *
     * @param peers names of the peers that should now serve, excluding removed ones
     */
    record Healed(List<String> peers, long at) implements HistoryEntry {
        public Healed {
            peers = List.copyOf(peers);
        }
    }

    /**
     * A peer process was started.
     *
     * @param peer the peer's name
     * @param start the process's sequence number, as in {@link PeerSample}
     * @param alone whether it logged that it cannot reach a majority and is serving its own state
     * @param at the time just before the start
     */
    record PeerStarted(String peer, int start, boolean alone, long at) implements HistoryEntry {}

    /**
     * A peer's status at one point in time. A peer is polled again only after it responds, so samples are in order.
     *
     * @param peer the peer's name
     * @param start the process's sequence number, from 1. Revision and applied may decrease only between processes,
     *     because entries that were applied but not persisted are reapplied
     * @param directory the data directory's sequence number, from 1. A peer that loses one forgets its term and vote.
     * @param leads whether the peer claims to be the term's leader
     * @param index the peer's commit index. Later entries may still be truncated.
     * @param raftLogBytes the size of the log directory on disk, or -1 if not measured
     * @param at when the response arrived
     */
    record PeerSample(
            String peer,
            int start,
            int directory,
            boolean leads,
            long term,
            long revision,
            long index,
            long applied,
            long raftLogBytes,
            long at)
            implements HistoryEntry {}

    /**
     * A peer's hash of its history.
     *
     * @param peer the peer's name
     * @param revision the last revision that the hash covers
     * @param compacted the highest compacted revision at the time, or -1 if none. Compaction also affects the hash.
     */
    record PeerHash(String peer, long revision, long compacted, long hash, long at) implements HistoryEntry {}

    /**
     * A watch was requested. Its responses follow as {@link WatchReceived} entries with the same stream and watch ID.
     *
     * @param stream identifies the gRPC stream within the run
     * @param watch the watch ID on the stream, which the client chooses so that it is known in advance
     * @param watcher identifies the watcher, which opens a new stream each time it resumes
     * @param peer the target peer's name
     * @param request the request as sent. A resuming watcher continues at its start revision.
     */
    record WatchOpened(long stream, long watch, int watcher, String peer, WatchCreateRequest request, long at)
            implements HistoryEntry {}

    /**
     * A response on a watch stream: created, events, progress or cancelled.
     *
     * @param stream as in {@link WatchOpened}
     * @param at when it arrived
     */
    record WatchReceived(long stream, WatchResponse response, long at) implements HistoryEntry {}

    /**
     * A watch stream ended. No responses follow. If the history lacks this entry for a stream, its client waited to the
     * end, so the stream must have delivered everything up to the run's last revision.
     *
     * @param stream as in {@link WatchOpened}
     * @param why the gRPC status, or a note that the client closed the stream
     * @param forGood whether etcd's Go client would report the watch as ended rather than resume it automatically
     */
    record WatchClosed(long stream, String why, boolean forGood, long at) implements HistoryEntry {}
}
