package io.cairn.chaos.check;

import com.google.protobuf.ByteString;
import io.cairn.chaos.check.OrderChecks.ConnectionCheck;
import io.cairn.chaos.check.OrderChecks.RealTimeCheck;
import io.cairn.chaos.check.OrderChecks.StartCheck;
import io.cairn.chaos.check.ReplicationChecks.AgreementCheck;
import io.cairn.chaos.check.ReplicationChecks.HashCheck;
import io.cairn.chaos.check.ReplicationChecks.LogCheck;
import io.cairn.chaos.check.ResponseChecks.ReadCheck;
import io.cairn.chaos.check.ResponseChecks.WatchCheck;
import io.cairn.chaos.check.ResponseChecks.WriteCheck;
import io.cairn.chaos.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the checks of all guarantees. */
public final class Checks {
    private Checks() {}

    /** Returns all checks. */
    public static List<Check> all(Bounds bounds) {
        return List.of(
                new LogCheck(),
                new AgreementCheck(),
                new WriteCheck(),
                new ReadCheck(),
                new RealTimeCheck(),
                new ConnectionCheck(),
                new StartCheck(),
                new WatchCheck(),
                new CompactionCheck(),
                new LeaseCheck(bounds.leaseGrace()),
                new HashCheck(),
                new PeerCheck(bounds.raftLogBytes()),
                new LivenessCheck(bounds.recovery()),
                new RegisterCheck(bounds.registers()));
    }

    /** Returns the checks of invariants that hold throughout a run, not just at its end. */
    private static List<Check> always(Bounds bounds) {
        return List.of(
                new AgreementCheck(),
                new RealTimeCheck(),
                new ConnectionCheck(),
                new StartCheck(),
                new HashCheck(),
                new PeerCheck(bounds.raftLogBytes()));
    }

    /** Returns the violations that can be detected in an unfinished run, if any. */
    public static List<Violation> checkUnfinished(History history, Bounds bounds) {
        return check(history, bounds, always(bounds));
    }

    /** Returns the violations in a finished run, if any. */
    public static List<Violation> check(History history, Bounds bounds) {
        return check(history, bounds, all(bounds));
    }

    /**
     * Checks each timeline of the history.
     *
     * @param ofLast the checks for the last timeline. Earlier timelines have ended, so all checks apply to them.
     */
    private static List<Violation> check(History history, Bounds bounds, List<Check> ofLast) {
        SplitHistory split = new SplitHistory(history);
        List<Violation> found = new ArrayList<>(RestoreChecks.check(split));
        for (int i = 0; i < split.size(); i++) {
            Evidence evidence = split.evidence(i);
            List<Check> checks = i == split.size() - 1 ? ofLast : all(bounds);
            checks.forEach(check -> found.addAll(check.check(evidence)));
            for (LogHistory log : LogLineage.logs(split, i)) {
                found.addAll(AppendCheck.check(log));
                found.addAll(ReaderCheck.check(log));
                found.addAll(TimeCheck.check(log));
                found.addAll(TimerCheck.check(log));
                found.addAll(GuardCheck.check(log, evidence));
            }
        }
        return found;
    }

    /**
     * The limits that a run must stay within.
     *
     * @param raftLogBytes the maximum size of a peer's Raft log on disk
     * @param recovery the maximum time from healing until every peer serves requests
     * @param leaseGrace how long a lease may outlive its TTL
     * @param registers the prefix of the keys that {@link RegisterCheck} checks individually, ignoring revision order.
     *     Each of these keys has few clients and few operations.
     */
    public record Bounds(long raftLogBytes, Duration recovery, Duration leaseGrace, ByteString registers) {}
}
