package io.cairn.chaos.check;

import com.google.protobuf.Message;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Revisions;
import java.util.ArrayList;
import java.util.List;

/** Checks the responses that clients received against the history. */
final class ResponseChecks {
    private ResponseChecks() {}

    /**
     * Checks that every acknowledged write is in the event log exactly once and got the correct response, and that
     * every revision has an explanation.
     */
    static final class WriteCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("responses");
            evidence.writers()
                    .operations()
                    .forEach((revision, operation) -> Responses.of(operation).ifPresent(response -> {
                        ModelState before = evidence.timeline().at(revision - 1);
                        Message expected = new ModelExecution(before, revision).run(operation.request());
                        if (!expected.equals(Responses.bare(response))) {
                            findings.add(
                                    "at revision " + revision + " it should be " + ShortFormat.text(expected),
                                    operation);
                        }
                    }));
            List<Violation> all = new ArrayList<>(evidence.writers().violations());
            all.addAll(findings.all());
            return all;
        }
    }

    /** Checks that reads, and writes that changed nothing, see the state at their response's revision. */
    static final class ReadCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("reads");
            for (Invocation operation : evidence.history().operations()) {
                Responses.of(operation).ifPresent(response -> check(operation, response, evidence, findings));
            }
            return findings.all();
        }

        private static void check(Invocation operation, Message response, Evidence evidence, Findings findings) {
            long revision = Revisions.of(response);
            if (revision < evidence.began()) {
                // The revision is from an earlier run. Only serializable reads may return it, and the real-time check
                // reports any other request that does.
                return;
            } else if (revision > Math.max(evidence.began(), evidence.log().last())) {
                findings.add("revision " + revision + " does not exist", operation);
            } else if (operation.request() instanceof LeaseRevokeRequest revoke) {
                if (isAttached(revoke.getID(), evidence.timeline().at(revision))) {
                    findings.add("keys of the lease outlive it at revision " + revision, operation);
                }
            } else if (Responses.isKeyValue(operation.request()) && !Responses.changed(response)) {
                Message request = operation.request();
                if (request instanceof RangeRequest range && range.getRevision() > 0) {
                    revision = range.getRevision();
                    request = range.toBuilder().clearRevision().build();
                }
                // Any write of this request would go to the next revision.
                Message expected = new ModelExecution(evidence.timeline().at(revision), revision + 1).run(request);
                if (!expected.equals(Responses.bare(response))) {
                    findings.add("at revision " + revision + " it should be " + ShortFormat.text(expected), operation);
                }
            }
        }

        private static boolean isAttached(long lease, ModelState state) {
            return state.in(ModelRange.EVERYTHING).stream().anyMatch(kv -> kv.getLease() == lease);
        }
    }

    /** Checks etcd's watch guarantees for each watch against the event log. See {@link WatchChecker}. */
    static final class WatchCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("watch");
            WatchChecker checker = new WatchChecker(evidence.log(), evidence::compacted);
            for (WatchHistory recorded : evidence.watches()) {
                long upTo = recorded.closed() ? 0 : evidence.log().last();
                for (String broken : checker.check(recorded.recording(), upTo)) {
                    findings.add(broken, recorded.opened());
                }
            }
            return findings.all();
        }
    }
}
