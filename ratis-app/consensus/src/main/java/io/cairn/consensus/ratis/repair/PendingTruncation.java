package io.cairn.consensus.ratis.repair;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps the commit index where it is while an append replaces entries. Until Ratis 3.3.0 has truncated the file, it
 * counts the new entries as durable because the old ones were. If it committed them and crashed, the next start would
 * apply the old ones. Thread-safe; one append at a time.
 */
final class PendingTruncation {
    private volatile boolean pending;

    /** Call before Ratis sees the request, and call {@link #end} once it is complete. */
    void begin(RaftLog raftLog, AppendEntriesRequestProto append) {
        pending = append.getEntriesCount() > 0 && append.getEntries(0).getIndex() < raftLog.getNextIndex();
    }

    void end() {
        pending = false;
    }

    /** The heartbeat, without its commit index if that may cover entries whose predecessors are still in the file. */
    AppendEntriesRequestProto limit(RaftLog raftLog, AppendEntriesRequestProto heartbeat) {
        // In this order: an append that brought the entry has then completed, and none can replace a committed entry.
        boolean settled = raftLog.contains(TermIndex.valueOf(heartbeat.getPreviousLog())) && !pending;
        return settled
                ? heartbeat
                : heartbeat.toBuilder()
                        .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                        .build();
    }

    /** A leader would count its own new entries as durable in the same way. */
    void requireNone() throws IOException {
        if (pending) {
            throw new IOException("still replacing entries");
        }
    }
}
