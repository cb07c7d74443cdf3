package io.cairn.chaos.cluster;

import io.cairn.api.admin.BeginCheckRequest;
import io.cairn.api.admin.DescribeCheckRequest;
import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.api.admin.MemberCheck.Result;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Runs the cluster's full checks, as {@code cairn check} does. Thread-safe. */
public record DataChecks(ClusterUnderTest cluster) {
    /** Logged by a peer that has stopped to repair its store. */
    public static final String REPAIR = "repairing this peer";

    /** Logged by a peer that finds that the members' data differs and that no majority agrees. */
    public static final String ALARM = "raising the CORRUPT alarm";

    /** The time between checks. Most faults last longer, so they overlap with a check. */
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration COMPLETE_TIMEOUT = Duration.ofSeconds(90);

    /** Returns whether the cluster supports full checks. It returns false for etcd and for builds without them. */
    public boolean isSupported() {
        return cluster.peers().stream().flatMap(peer -> peer.status().stream()).anyMatch(PeerStatusResponse::hasChecks);
    }

    /** Starts checks repeatedly through a random peer, whatever its state, until the scheduler is closed. */
    public void repeatOn(Scheduler thread) {
        thread.every(INTERVAL, () -> {
            try {
                PeerUnderTest peer = any();
                if (describe(peer).getMembersList().stream()
                        .noneMatch(member -> member.getResult() == Result.WORKING)) {
                    begin(peer);
                }
            } catch (StatusRuntimeException duringAFault) {
                // The next attempt may succeed.
            }
        });
    }

    private PeerUnderTest any() {
        List<PeerUnderTest> peers = cluster.peers();
        return peers.get(ThreadLocalRandom.current().nextInt(peers.size()));
    }

    private static long begin(PeerUnderTest peer) {
        return peer.client()
                .admin(CALL_TIMEOUT)
                .beginCheck(BeginCheckRequest.getDefaultInstance())
                .getIndex();
    }

    private static DescribeCheckResponse describe(PeerUnderTest peer) {
        return peer.client().admin(CALL_TIMEOUT).describeCheck(DescribeCheckRequest.getDefaultInstance());
    }

    /** Starts a check and waits until that check or a later one has finished. */
    public DescribeCheckResponse run(PeerUnderTest through) {
        long index = Await.response("a check begins", () -> begin(through));
        return Await.value(
                "the check of entry " + index + " ends",
                () -> describe(through),
                check -> check.getIndex() >= index && check.getEnded());
    }

    /**
     * Runs checks until one is complete. An incomplete check may have found corruption, or missed a peer that is
     * repairing itself.
     */
    public void awaitComplete() {
        StringBuilder last = new StringBuilder();
        Await.until(() -> "a full check is complete; the last one: " + last, COMPLETE_TIMEOUT, () -> {
            cluster.awaitFaultTolerant();
            DescribeCheckResponse check = run(any());
            last.replace(0, last.length(), check.toString().replaceAll("\\s+", " "));
            return check.getComplete();
        });
    }
}
