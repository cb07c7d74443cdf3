package io.cairn.consensus.ratis.repair;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.Timestamp;

/**
 * A vote between two peers that are not both voters in this peer's configuration. Ratis 3.3.0 refuses it, so a majority
 * elects nobody if one of them has missed a change of members. Raft decides by term and log alone: the candidate's
 * configuration says whose vote counts (Ongaro's dissertation, section 4.1). No entries may be appended meanwhile.
 */
record OutsideVote(Division division, RequestVoteRequestProto request) {
    /** A leader leaves it to Ratis to refuse: the candidate has been removed, or this leader is about to step down. */
    boolean applies() {
        RaftConfiguration configuration = division.getRaftConf();
        return !division.getInfo().isLeader()
                && !(VoterRole.isVoter(configuration, division.getId())
                        && VoterRole.isVoter(configuration, candidate()));
    }

    /** Blocks for the disk. A granted vote is in Ratis' file on return. */
    RequestVoteReplyProto decide() throws IOException {
        boolean granted = request.getPreVote() ? !LeaderContact.isRecent(division) && isUpToDate() : vote();
        RaftRpcRequestProto header = request.getServerRequest();
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(header.getReplyId())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setCallId(header.getCallId())
                        .setSuccess(granted))
                .setTerm(division.getInfo().getCurrentTerm())
                .build();
    }

    private boolean vote() throws IOException {
        RatisInternals internals = RatisInternals.get();
        long term = request.getCandidateTerm();
        if (term < division.getInfo().getCurrentTerm() || hasVotedForAnother()) {
            return false;
        }
        // An election of this peer raises the term without the monitor, so it must have ended before the vote is cast.
        internals.follow(division, term).join();
        synchronized (division) {
            DivisionInfo info = division.getInfo();
            boolean follows = info.isFollower() || info.isListener();
            if (!follows || info.getCurrentTerm() != term || hasVotedForAnother() || !isUpToDate()) {
                return false;
            }
            internals.grantVote(division, candidate());
            division.getRaftLog().persistMetadata(RaftStorageMetadata.valueOf(term, candidate()));
            internals
                    .followerThread(division)
                    .ifPresent(thread -> internals.setLastContact(thread, Timestamp.currentTime()));
            return true;
        }
    }

    private boolean hasVotedForAnother() throws IOException {
        RaftStorageMetadata stored = division.getRaftLog().loadMetadata();
        return stored.getTerm() == request.getCandidateTerm()
                && !stored.getVotedFor().toString().isEmpty()
                && !stored.getVotedFor().equals(candidate());
    }

    /** Whether the candidate's log is at least as up to date as this peer's. */
    private boolean isUpToDate() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        TermIndex own = last == null && snapshot != null ? snapshot.getTermIndex() : last;
        return own == null || own.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) <= 0;
    }

    private RaftPeerId candidate() {
        return RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    }
}
