package io.cairn.server.integrity;

import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.api.admin.MemberCheck;
import io.cairn.api.admin.MemberCheck.Result;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.CheckProgressRequest;
import io.cairn.protocol.CheckProgressResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.View;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.CheckStatus.Report;
import io.cairn.store.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Describes the newest check: the reports in the Raft log, and what the members that have not reported are doing.
 * Thread-safe.
 */
final class CheckStatusReport {
    /**
     * How long a member has to apply the check's entry, or to respond again, before the check counts as finished
     * without that member.
     */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    private static final CheckProgressResponse SILENT = CheckProgressResponse.newBuilder()
            .setActivity("it does not respond on its peer port")
            .build();

    private final Supplier<View> views;
    private final PeerNetwork network;
    private final IndependentMajority independentMajority;
    private final LongFunction<CheckProgressResponse> own;
    private final Clock clock;

    /** The index of the check on which no member has been seen working since {@link #idleSince}; 0 if there is none. */
    private long idleIndex;

    private long idleSince;

    /** Starts serving the other members' requests. */
    CheckStatusReport(
            Supplier<View> views,
            PeerNetwork network,
            IndependentMajority independentMajority,
            LongFunction<CheckProgressResponse> own,
            Clock clock) {
        this.views = views;
        this.network = network;
        this.independentMajority = independentMajority;
        this.own = own;
        this.clock = clock;
        network.service()
                .serve(
                        CallCase.CHECK_PROGRESS,
                        request -> CompletableFuture.completedFuture(PeerResponse.newBuilder()
                                .setCheckProgress(
                                        own.apply(request.getCheckProgress().getIndex()))));
    }

    /** Describes the newest check. Never blocks, and completes within the timeout of one call to another member. */
    CompletableFuture<DescribeCheckResponse> describe() {
        CheckVerdicts verdicts;
        List<Member> members;
        try (View view = views.get()) {
            verdicts = CheckVerdicts.of(view);
            members = view.members();
        }
        CompletableFuture<Boolean> independent = verdicts.opposingMajority()
                .map(independentMajority::areMajority)
                .orElseGet(() -> CompletableFuture.completedFuture(true));
        List<CompletableFuture<MemberCheck>> parts = members.stream()
                .filter(member -> verdicts.status().index() > 0
                        && verdicts.configuration().memberIds().contains(member.id()))
                .map(member -> describe(verdicts, member.id(), independent)
                        .thenApply(part ->
                                part.setId(member.id()).setName(member.name()).build()))
                .toList();
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(all -> join(
                        verdicts, parts.stream().map(CompletableFuture::join).toList()));
    }

    private CompletableFuture<MemberCheck.Builder> describe(
            CheckVerdicts verdicts, long member, CompletableFuture<Boolean> independent) {
        CheckStatus status = verdicts.status();
        Optional<Report> report = status.report(member);
        if (status.continues()) {
            return CompletableFuture.completedFuture(MemberCheck.newBuilder()
                    .setResult(Result.WORKING)
                    .setReadBytes(
                            status.progress().checkedBytes() + status.progress().partBytes())
                    .setNote("waiting for the next part"));
        }
        if (report.isPresent()) {
            return independent.thenApply(counts -> verdicts.describe(report.get(), counts));
        }
        return progress(member, verdicts.status().index())
                .thenApply(progress -> MemberCheck.newBuilder()
                        .setResult(progress.getWorking() ? Result.WORKING : Result.ABSENT)
                        .setReadBytes(progress.getReadBytes())
                        .setNote(progress.getActivity()));
    }

    private CompletableFuture<CheckProgressResponse> progress(long member, long index) {
        if (member == network.ownId()) {
            return CompletableFuture.completedFuture(own.apply(index));
        }
        PeerRequest.Builder request = PeerRequest.newBuilder()
                .setCheckProgress(CheckProgressRequest.newBuilder().setIndex(index));
        return network.calls()
                .quickCall(member, request, CALL_TIMEOUT)
                .handle((response, failure) -> failure == null ? response.getCheckProgress() : SILENT);
    }

    private DescribeCheckResponse join(CheckVerdicts verdicts, List<MemberCheck> members) {
        CheckStatus status = verdicts.status();
        boolean working =
                !status.continues() && members.stream().anyMatch(member -> member.getResult() == Result.WORKING);
        return DescribeCheckResponse.newBuilder()
                .setIndex(status.index())
                .setComplete(status.isComplete())
                .setEnded(status.index() == 0
                        || status.isComplete()
                        || (verdicts.allHaveReported() && !status.continues())
                        || isAbandoned(status.index(), working))
                .addAllMembers(members)
                .build();
    }

    private synchronized boolean isAbandoned(long index, boolean working) {
        if (working || idleIndex != index) {
            idleIndex = working ? 0 : index;
            idleSince = clock.nanoTime();
        }
        return clock.nanoTime() - idleSince >= GRACE_PERIOD.toNanos();
    }
}
