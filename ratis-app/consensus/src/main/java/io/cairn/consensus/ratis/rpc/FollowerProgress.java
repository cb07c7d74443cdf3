package io.cairn.consensus.ratis.rpc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Builds the next request for one follower, and updates the follower's progress from its replies. Indexes are in Ratis'
 * numbering.
 */
final class FollowerProgress {
    /** Target size of a request: two seconds on a 16 Mbit/s link. A larger entry is sent alone. */
    static final long REQUEST_BYTES_GOAL = 4L << 20;

    /**
     * The number of failed reads after which an entry counts as unreadable, which is one second of retries. Ratis
     * reports a lack of file descriptors or a transient I/O error in the same way as a corrupt segment.
     */
    private static final int FAILED_READS_MAX = 10;

    /**
     * Numbers the requests, so that followers can recognize a delayed one. The counter is shared, because Ratis may
     * replace an appender within a term.
     */
    private static final AtomicLong CALL_IDS = new AtomicLong();

    private final LogAppender appender;
    private final FollowerInfo follower;
    private final RaftLog raftLog;
    private final LongSupplier commitLimit;
    private final LongConsumer unreadable;
    private final CatchUpChoice choice;

    /** The ids and the term, which are the same in every request. */
    private final AppendEntriesRequestProto template;

    /**
     * The install request that the follower has not completed, or null. It is repeated, because a follower installs a
     * snapshot that it has fetched only when it receives the request again.
     */
    private volatile @Nullable InstallSnapshotRequestProto unfinishedInstall;

    /**
     * Whether the unfinished install is optional, because the Raft log still has all the entries that the follower
     * needs.
     */
    private boolean installIsOptional;

    /** Whether the follower has replied to an install request with the index of its snapshot. */
    private boolean reportedSnapshot;

    /** The last entry that could not be read, and how many times in a row. */
    private long failedIndex;

    private int failedReads;

    /** The highest index from {@link EarlyCommit}. */
    private volatile long offered = RaftLog.INVALID_LOG_INDEX;

    /**
     * Records the leader's term. Ratis creates appenders under the server's monitor, so the term cannot change
     * meanwhile.
     *
     * @param commitLimit the highest commit index that may currently be sent to the follower; thread-safe
     * @param unreadable receives the index of each entry that stays unreadable, for example because its segment is
     *     corrupt
     */
    FollowerProgress(LogAppender appender, LongSupplier commitLimit, LongConsumer unreadable, CatchUpChoice choice) {
        this.choice = choice;
        this.unreadable = unreadable;
        this.appender = appender;
        this.commitLimit = commitLimit;
        this.follower = appender.getFollower();
        this.raftLog = appender.getRaftLog();
        Division leader = appender.getServer();
        this.template = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(leader.getMemberId(), follower.getId()))
                .setLeaderTerm(leader.getInfo().getCurrentTerm())
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .build();
    }

    /**
     * Returns the highest commit index that the follower could accept once it has the entries before {@code next}.
     * Thread-safe.
     */
    long commit(long next) {
        return Math.min(Math.max(limitedCommit(), offered), next - 1);
    }

    /**
     * Returns the leader's commit index, capped at the current limit. The limit does not apply to an index from
     * {@link EarlyCommit}. A follower may already have committed up to that index, and {@code replied} counts such a
     * commit as an acknowledgement only if the request also carried the index.
     */
    private long limitedCommit() {
        return Math.min(raftLog.getLastCommittedIndex(), commitLimit.getAsLong());
    }

    long term() {
        return template.getLeaderTerm();
    }

    /** Lets the follower commit as much as is safe before the leader does. */
    void offer(EarlyCommit early) throws IOException {
        offered = Math.max(offered, early.offer(appender.getServer(), template.getLeaderTerm(), follower.getId()));
    }

    /** Returns the request to fetch a snapshot, or null if the follower is to get the Raft log. */
    @Nullable
    InstallSnapshotRequestProto install() {
        TermIndex first = firstAfterRequiredSnapshot();
        if (first != null) {
            unfinishedInstall = appender.newInstallSnapshotNotificationRequest(first);
            installIsOptional = false;
        } else if (unfinishedInstall == null) {
            unfinishedInstall = optionalInstall();
            installIsOptional = true;
        } else if (installIsOptional && choice.isAbandoned()) {
            unfinishedInstall = null;
        }
        return unfinishedInstall == null
                ? null
                : unfinishedInstall.toBuilder().setServerRequest(nextHeader()).build();
    }

    /** Returns the first entry of the Raft log if the follower cannot continue without a snapshot, or else null. */
    private @Nullable TermIndex firstAfterRequiredSnapshot() {
        TermIndex first = appender.shouldNotifyToInstallSnapshot();
        // Until a follower reports a snapshot, Ratis assumes that it has one at index 0. If only entry 0 was purged,
        // Ratis would therefore send entry 1 without a previous entry, which the follower rejects every time.
        boolean lacksPrevious = !reportedSnapshot && follower.getNextIndex() == 1 && appender.getPrevious(1) == null;
        return first == null && lacksPrevious ? raftLog.getTermIndex(1) : first;
    }

    /**
     * Returns a request for a snapshot that covers at least half of the entries that the follower lacks. Returns null
     * if {@link CatchUpChoice} prefers to send those entries instead.
     */
    private @Nullable InstallSnapshotRequestProto optionalInstall() {
        long next = follower.getNextIndex();
        long lacking = raftLog.getLastCommittedIndex() + 1 - next;
        TermIndex middle =
                lacking > 1 && choice.choosesSnapshot(lacking) ? raftLog.getTermIndex(next + lacking / 2) : null;
        return middle == null ? null : appender.newInstallSnapshotNotificationRequest(middle);
    }

    /** Returns whether the follower was requested to fetch a snapshot, and has not installed it yet. Thread-safe. */
    boolean needsSnapshot() {
        return unfinishedInstall != null;
    }

    private RaftRpcRequestProto nextHeader() {
        return template.getServerRequest().toBuilder()
                .setCallId(CALL_IDS.incrementAndGet())
                .build();
    }

    /**
     * Returns a heartbeat. It may overtake entries, so its early commit covers only what the follower is known to have
     * on disk.
     */
    AppendEntriesRequestProto heartbeat() {
        long durable = Math.max(follower.getMatchIndex(), follower.getCommitIndex());
        return request(follower.getNextIndex(), List.of(), Math.min(offered, durable));
    }

    /** Returns a request without entries, for a follower that already has the entries before {@code next}. */
    AppendEntriesRequestProto empty(long next) {
        return request(next, List.of(), offered);
    }

    /**
     * Returns a request with entries from {@code next}, inclusive, up to at most {@code end}, exclusive.
     *
     * @throws IOException if the entries are unreadable or were purged just now
     */
    AppendEntriesRequestProto entries(long next, long end) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = next; index < end; index++) {
            LogEntryProto entry = read(index);
            bytes += entry.getSerializedSize();
            if (bytes > REQUEST_BYTES_GOAL && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return request(next, entries, offered);
    }

    private LogEntryProto read(long index) throws IOException {
        LogEntryProto entry;
        try {
            entry = raftLog.get(index);
        } catch (RaftLogIOException e) {
            failedReads = index == failedIndex ? failedReads + 1 : 1;
            failedIndex = index;
            if (failedReads >= FAILED_READS_MAX) {
                unreadable.accept(index);
            }
            throw e;
        }
        if (index == failedIndex) {
            failedReads = 0;
        }
        if (entry == null) {
            throw new IOException("the entries that it needs were purged");
        }
        return entry;
    }

    private AppendEntriesRequestProto request(long next, List<LogEntryProto> entries, long early) {
        AppendEntriesRequestProto.Builder request =
                template.toBuilder().setServerRequest(nextHeader()).addAllEntries(entries);
        long commit = limitedCommit();
        TermIndex previous = appender.getPrevious(next);
        if (previous != null) {
            // The follower may commit only the entries that this request proves to match the leader's Raft log.
            request.setPreviousLog(previous.toProto())
                    .setLeaderCommit(Math.min(Math.max(commit, early), previous.getIndex() + entries.size()));
        }
        if (request.getLeaderCommit() < commit) {
            // This shows the follower how far it lags. It also carries the leader's address, in case the follower has
            // missed the membership change that added the leader.
            request.addCommitInfos(
                    ProtoUtils.toCommitInfoProto(appender.getServer().getPeer(), commit));
        }
        return request.build();
    }

    /**
     * Records a reply from a follower that recognizes this leader. The two Raft logs match up to any index that both
     * peers have committed. If the follower's commit index is higher than this leader's, the additional entries do not
     * count as replicated, because the follower may have received them from a later leader. They do count if this
     * leader sent that commit index in advance (see {@link EarlyCommit}) and the follower accepted the request.
     *
     * @param sentCommit the commit index in the request
     */
    void replied(AppendEntriesReplyProto reply, long sentCommit) {
        long commit = reply.getFollowerCommit();
        long accepted = reply.getResult() == AppendResult.SUCCESS ? sentCommit : RaftLog.INVALID_LOG_INDEX;
        long match =
                Math.max(reply.getMatchIndex(), Math.min(commit, Math.max(accepted, raftLog.getLastCommittedIndex())));
        follower.updateCommitIndex(commit);
        follower.updateNextIndex(Math.min(Math.max(match, commit) + 1, raftLog.getNextIndex()));
        if (follower.updateMatchIndex(match)) {
            appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    /**
     * Lowers the next index after a rejection. Ratis' hint can be below the follower's commit index, which
     * {@code replied} corrects.
     */
    void rejected(AppendEntriesReplyProto reply) {
        follower.setNextIndex(Math.min(reply.getNextIndex(), follower.getNextIndex()));
    }

    /** Records the reply to an install request, and returns whether the follower has installed a snapshot. */
    boolean replied(InstallSnapshotReplyProto reply) {
        if (reply.getResult() != InstallSnapshotResult.IN_PROGRESS) {
            unfinishedInstall = null;
        }
        switch (reply.getResult()) {
            case SNAPSHOT_INSTALLED, ALREADY_INSTALLED -> {
                choice.progressed();
                reportedSnapshot = true;
                follower.setSnapshotIndex(reply.getSnapshotIndex());
                follower.updateCommitIndex(reply.getSnapshotIndex());
                follower.setAttemptedToInstallSnapshot();
                appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
            }
            case SNAPSHOT_UNAVAILABLE -> follower.setAttemptedToInstallSnapshot();
            case NOT_LEADER -> appender.onFollowerTerm(reply.getTerm());
            default -> {
                // The follower is still fetching.
            }
        }
        return reply.getResult() == InstallSnapshotResult.SNAPSHOT_INSTALLED;
    }
}
