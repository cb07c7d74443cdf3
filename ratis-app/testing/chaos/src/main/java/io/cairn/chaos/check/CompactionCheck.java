package io.cairn.chaos.check;

import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.util.List;

/**
 * Checks compaction. A linearizable read issued after a compaction cannot read a compacted revision. Uncompacted
 * revisions stay readable and never cancel a watch. A revision that a client has seen is never rejected as a future
 * revision.
 */
final class CompactionCheck implements Check {
    private static final String COMPACTED = "required revision has been compacted";
    static final String FUTURE = "required revision is a future revision";

    @Override
    public List<Violation> check(Evidence evidence) {
        Findings findings = new Findings("compaction");
        List<Invocation> compactions = evidence.history().operations().stream()
                .filter(op -> op.request() instanceof CompactionRequest)
                .toList();
        for (Invocation operation : evidence.history().operations()) {
            if (operation.request() instanceof RangeRequest range && range.getRevision() > 0) {
                if (operation.outcome() instanceof Completion.Acknowledged && !range.getSerializable()) {
                    read(operation, range.getRevision(), compactions, findings);
                } else if (operation.outcome() instanceof Completion.Refused refused) {
                    refused(operation, range, refused.text(), evidence, findings);
                }
            }
        }
        evidence.history().all(WatchReceived.class).forEach(received -> ended(received, evidence, findings));
        return findings.all();
    }

    /**
     * Checks a watch that was cancelled as compacted. Its client resumes at the reported revision and skips earlier
     * revisions, so those must really have been compacted.
     */
    private static void ended(WatchReceived received, Evidence evidence, Findings findings) {
        long output = received.response().getCompactRevision();
        if (output > evidence.compacted(received.at()) && output > 0) {
            findings.add(
                    "a watch ended as compacted at " + output + ", but no client had compacted that revision",
                    received);
        }
    }

    private static void read(Invocation operation, long revision, List<Invocation> compactions, Findings findings) {
        compactions.stream()
                .filter(c -> Responses.of(c).isPresent())
                .filter(c -> c.returned() < operation.called() && revision(c) > revision)
                .findFirst()
                .ifPresent(c -> findings.add("read after it was compacted", c, operation));
    }

    private static void refused(
            Invocation operation, RangeRequest range, String text, Evidence evidence, Findings findings) {
        long revision = range.getRevision();
        if (text.contains(COMPACTED)) {
            if (evidence.compacted(operation.returned()) <= revision) {
                findings.add("rejected as compacted, but no client had compacted it", operation);
            }
        } else if (text.contains(FUTURE) && !range.getSerializable()) {
            if (evidence.observed().before(operation.called()) >= revision) {
                findings.add("stale: rejected as a future revision, but it had been seen before", operation);
            }
        }
    }

    private static long revision(Invocation compaction) {
        return ((CompactionRequest) compaction.request()).getRevision();
    }
}
