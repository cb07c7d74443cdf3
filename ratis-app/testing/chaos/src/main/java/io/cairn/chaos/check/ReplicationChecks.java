package io.cairn.chaos.check;

import io.cairn.api.etcd.Event;
import io.cairn.chaos.history.HistoryEntry.Healed;
import io.cairn.chaos.history.HistoryEntry.PeerHash;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Revisions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that all peers have one and the same history. */
final class ReplicationChecks {
    private ReplicationChecks() {}

    /**
     * Checks that revisions have no gaps, and that the all-keys watches reached the last revision on each peer that
     * still serves at the end of the run.
     */
    static final class LogCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("log");
            EventLog log = evidence.log();
            for (long revision = evidence.began() + 1; revision <= log.last(); revision++) {
                if (log.at(revision).isEmpty()) {
                    findings.add("no all-keys watch received revision " + revision);
                }
            }
            for (Healed healed : evidence.history().all(Healed.class)) {
                healed.peers().forEach(peer -> received(peer, evidence, findings));
            }
            return findings.all();
        }

        private static void received(String peer, Evidence evidence, Findings findings) {
            Set<Long> received = new HashSet<>();
            evidence.watches().stream()
                    .filter(w -> w.coversAllKeys() && w.opened().peer().equals(peer))
                    .forEach(w -> received.addAll(EventLogBuilder.revisions(w).keySet()));
            // Check only the revisions after the last compaction. A watch may skip compacted revisions, and the watch
            // and compaction checks verify those gaps.
            long from = evidence.compacted() + 1;
            for (long revision : evidence.log().between(from, evidence.log().last())) {
                if (!received.contains(revision)) {
                    findings.add("no all-keys watch on " + peer + " received revision " + revision);
                }
            }
        }
    }

    /**
     * Checks that each revision is created by exactly one operation, and that all peers report the same events for it.
     * This also applies to unfinished runs, because a divergence is permanent.
     */
    static final class AgreementCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("agreement");
            operations(evidence, findings);
            watches(evidence, findings);
            return findings.all();
        }

        private static void operations(Evidence evidence, Findings findings) {
            Map<Long, Invocation> made = new HashMap<>();
            for (Invocation operation : evidence.history().operations()) {
                Responses.of(operation).filter(Responses::changed).ifPresent(response -> {
                    long revision = Revisions.of(response);
                    Invocation other = made.putIfAbsent(revision, operation);
                    if (other != null) {
                        findings.add("revision " + revision + " was created twice", other, operation);
                    }
                });
            }
        }

        private static void watches(Evidence evidence, Findings findings) {
            Map<Long, List<Event>> received = new HashMap<>();
            Map<Long, WatchHistory> by = new HashMap<>();
            for (WatchHistory recorded : evidence.watches()) {
                if (recorded.coversAllKeys()) {
                    EventLogBuilder.revisions(recorded).forEach((revision, events) -> {
                        List<Event> bare =
                                events.stream().map(AgreementCheck::bare).toList();
                        WatchHistory other = by.putIfAbsent(revision, recorded);
                        if (!bare.equals(received.computeIfAbsent(revision, first -> bare)) && other != null) {
                            findings.add(
                                    "two watches received different events for revision " + revision,
                                    other.opened(),
                                    recorded.opened());
                        }
                    });
                }
            }
        }

        /** Strips the previous value, which depends on watch options and compaction. */
        private static Event bare(Event event) {
            return event.toBuilder().clearPrevKv().build();
        }
    }

    /** Checks that all peers have the same history. The hashes are taken after writes and compactions have stopped. */
    static final class HashCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("hash");
            Map<Long, PeerHash> first = new HashMap<>();
            for (PeerHash hash : evidence.history().all(PeerHash.class)) {
                PeerHash other = first.putIfAbsent(hash.revision(), hash);
                if (other != null && (other.compacted() != hash.compacted() || other.hash() != hash.hash())) {
                    findings.add(
                            other.peer() + " and " + hash.peer() + " differ at revision " + hash.revision(),
                            other,
                            hash);
                }
            }
            return findings.all();
        }
    }
}
