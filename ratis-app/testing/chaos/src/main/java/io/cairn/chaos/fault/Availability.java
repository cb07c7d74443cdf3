package io.cairn.chaos.fault;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.cluster.CommandLine.Diagnosis;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.ProgressCheck.Request;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Checks that a cluster with a healthy majority stays available during a {@link LastingFault}. From the creation of
 * this object on, writes and linearizable reads must succeed through every voter that is not exempt. Not thread-safe.
 */
final class Availability implements AutoCloseable {
    /**
     * The time limit for a request, a leadership transfer and a diagnosis. It is also the minimum duration of a fault.
     */
    private static final Duration LIMIT = Fault.ELECTION_TIMEOUT.multipliedBy(10);

    private static final RangeRequest READ =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("never")).build();

    private final FaultContext context;
    private final List<PeerUnderTest> voters;
    private final String fault;
    private final ProgressCheck progress = new ProgressCheck(LIMIT);
    private final long began = System.nanoTime();

    /** @param fault describes the fault in violations */
    Availability(FaultContext context, List<PeerUnderTest> voters, String fault) {
        this.context = context;
        this.voters = voters;
        this.fault = fault;
        voters.forEach(peer -> progress.watch(peer.name(), requests(peer)));
    }

    private static List<Request> requests(PeerUnderTest peer) {
        return List.of(
                new Request("write", timeout -> LogFiller.writePages(peer, timeout)),
                new Request(
                        "linearizable read",
                        timeout -> peer.client().kv(timeout).range(READ)));
    }

    /** Exempts this peer from the progress check. */
    void exempt(PeerUnderTest peer) {
        progress.exempt(peer.name());
    }

    /** Waits for one more write and read through each peer, and returns false if any has not succeeded in time. */
    boolean awaitProgress() {
        return progress.awaitProgress();
    }

    /** Checks that the leader stays in its term when it is no more impaired than the other peers. */
    void expectStableLeader(PeerUnderTest leader) {
        long before = leader.client().status().getTerm();
        Await.pause(LIMIT);
        long after = leader.client().status().getTerm();
        if (after != before) {
            report("leadership", "the term rose from " + before + " to " + after + ", although all peers are alike");
        }
    }

    /** Checks that another peer takes over leadership from the unhealthy peer. */
    void expectOtherLeader(PeerUnderTest unhealthy) {
        expect(
                "leadership",
                () -> "no peer other than " + unhealthy.name() + " leads",
                () -> context.cluster()
                        .leader()
                        .filter(peer -> peer != unhealthy)
                        .isPresent());
    }

    /**
     * Checks that {@code cairn doctor} reports one of the given findings for the unhealthy peer. If that peer has
     * exited, any finding about it is accepted.
     */
    void expectDiagnosis(PeerUnderTest unhealthy, Set<String> findings) {
        List<PeerUnderTest> endpoints =
                voters.stream().filter(peer -> peer != unhealthy).toList();
        List<Diagnosis> last = new ArrayList<>();
        expect(
                "diagnosis",
                () -> "doctor reports none of " + findings + " for " + unhealthy.name() + ", but " + last,
                () -> {
                    last.clear();
                    last.addAll(context.cluster().cli().doctor(endpoints));
                    return last.stream()
                            .filter(diagnosis -> diagnosis.member().equals(unhealthy.name()))
                            .anyMatch(diagnosis -> findings.contains(diagnosis.rule()) || !unhealthy.alive());
                });
        context.log("doctor reports " + last);
    }

    /**
     * Waits until the fault has lasted for its minimum duration, and reports the violations of the progress check.
     * Returns true if there are none.
     */
    boolean finish() {
        Await.until(
                "the fault has lasted", () -> !progress.awaitProgress() || System.nanoTime() - began > LIMIT.toNanos());
        context.log("the slowest request that succeeded took "
                + progress.longestWait().toMillis() + " ms");
        List<String> violations = progress.violations();
        violations.forEach(violation -> report("progress", violation));
        return violations.isEmpty();
    }

    private void expect(String guarantee, Supplier<String> otherwise, Callable<Boolean> condition) {
        try {
            Await.until(guarantee, LIMIT, condition);
        } catch (Await.Overdue e) {
            report(guarantee, "after " + LIMIT.toMillis() + " ms, " + otherwise.get());
        }
    }

    private void report(String guarantee, String details) {
        context.violations().accept(guarantee + ": " + details + ", during " + fault);
    }

    @Override
    public void close() {
        progress.close();
    }
}
