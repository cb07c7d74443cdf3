package io.cairn.consensus.ratis.repair;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.consensus.transport.RemoteFailureException;
import io.cairn.store.model.CrashPoint;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.function.CheckedFunction;

/**
 * Sends vote requests only after the candidate's own vote is durable, and retries voters that are not yet reachable.
 * Ratis 3.3.0 does neither. Thread-safe.
 */
public final class VoteRequests {
    /** Covers most of an election at the default timeout; the next election sends its own requests. */
    private static final Duration TIMEOUT = Duration.ofMillis(800);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    /** Sends the request once and blocks for the reply. */
    public interface Attempt {
        RequestVoteReplyProto send() throws IOException;
    }

    private final CheckedFunction<RaftGroupId, Division, IOException> divisions;
    private final TermDurability durability;
    private final CandidateOrder order;
    private final GrantedVotes granted;

    /** @param divisions asks Ratis, which may campaign before the rest of this peer knows of the division */
    public VoteRequests(
            CheckedFunction<RaftGroupId, Division, IOException> divisions,
            TermDurability durability,
            CandidateOrder order,
            GrantedVotes granted) {
        this.divisions = divisions;
        this.durability = durability;
        this.order = order;
        this.granted = granted;
    }

    /** Blocks until the reply may be counted. */
    public RequestVoteReplyProto send(RequestVoteRequestProto request, Attempt attempt) throws IOException {
        try {
            LatestConfiguration.leaveJoint(divisions.apply(RaftGroupId.valueOf(
                    request.getServerRequest().getRaftGroupId().getId())));
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            awaitOpen(deadline);
            if (!request.getPreVote()) {
                durability.ensure(request.getCandidateTerm());
                CrashPoint.CAMPAIGN_READY.reached();
            }
            RequestVoteReplyProto reply = sendWithRetries(request, attempt, deadline);
            if (reply.getServerReply().getSuccess()) {
                granted(request);
            }
            return asCounted(reply);
        } catch (InterruptedException decidedByOthers) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the election is over");
        }
    }

    private void granted(RequestVoteRequestProto request) throws InterruptedException {
        if (request.getPreVote()) {
            order.awaitTurn(request);
        } else {
            granted.add(
                    request.getCandidateTerm(),
                    RaftIds.id(RaftPeerId.valueOf(request.getServerRequest().getReplyId())));
        }
    }

    /**
     * Ratis ignores the vote of a peer whose log is empty, for fear of a lost disk; here such a peer has another id. And a
     * leader tells a candidate to shut down if it is no voter, although it may be a learner whose promotion was abandoned.
     */
    private static RequestVoteReplyProto asCounted(RequestVoteReplyProto reply) {
        return reply.toBuilder().clearLastEntry().clearShouldShutdown().build();
    }

    /** Ratis may stand for election while the rest of this peer is still starting. */
    private void awaitOpen(long deadline) throws IOException, InterruptedException {
        while (!durability.isOpen()) {
            if (System.nanoTime() - deadline >= 0) {
                throw new IOException(RaftCallGuard.NOT_YET);
            }
            Thread.sleep(RETRY_INTERVAL.toMillis());
        }
    }

    /**
     * Retries, because peers that start together may not be listening or accepting votes yet. Otherwise the election
     * would have to be repeated a second or more later.
     */
    private RequestVoteReplyProto sendWithRetries(RequestVoteRequestProto request, Attempt attempt, long deadline)
            throws IOException, InterruptedException {
        while (true) {
            try {
                return attempt.send();
            } catch (IOException e) {
                boolean rejected = e instanceof RemoteFailureException && !RaftCallGuard.NOT_YET.equals(e.getMessage());
                if (rejected || order.isOver(request) || System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                Thread.sleep(RETRY_INTERVAL.toMillis());
            }
        }
    }
}
