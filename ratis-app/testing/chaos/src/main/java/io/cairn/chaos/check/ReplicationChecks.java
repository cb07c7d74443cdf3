package io.cairn.chaos.check;

import io.cairn.api.etcd.Event;
import io.cairn.chaos.history.Fact.Healed;
import io.cairn.chaos.history.Fact.PeerHash;
import io.cairn.chaos.history.Invocation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that all peers have one and the same history. */
final class ReplicationChecks {
    private ReplicationChecks() {}

    /**
     * Revisions have no gaps, and on each peer still serving at the end, the all-keys watches delivered them up to the
     * last.
     */
    static final class LogCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("log");
            EventLog log = evidence.log();
            for (long revision = evidence.began() + 1; revision <= log.last(); revision++) {
                if (log.at(revision).isEmpty()) {
                    findings.add("no watch of everything was told of revision " + revision);
                }
            }
            for (Healed healed : evidence.history().all(Healed.class)) {
                healed.peers().forEach(peer -> told(peer, evidence, findings));
            }
            return findings.all();
        }

        private static void told(String peer, Evidence evidence, Findings findings) {
            Set<Long> told = new HashSet<>();
            evidence.watches().stream()
                    .filter(w -> w.isOfEverything() && w.opened().peer().equals(peer))
                    .forEach(w -> told.addAll(LogRebuild.revisions(w).keySet()));
            // Earlier gaps were reported as compacted, which the watch and compaction checks verify. This only checks
            // that the watches reached the end.
            long from = evidence.compacted() + 1;
            for (long revision : evidence.log().between(from, evidence.log().last())) {
                if (!told.contains(revision)) {
                    findings.add("no watch of everything on " + peer + " was told of revision " + revision);
                }
            }
        }
    }

    /**
     * Each revision is created by exactly one operation, and all peers report the same events for it. This also applies
     * to unfinished runs, because a divergence is permanent.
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
                Answers.of(operation).filter(Answers::changed).ifPresent(response -> {
                    long revision = Answers.revision(response);
                    Invocation other = made.putIfAbsent(revision, operation);
                    if (other != null) {
                        findings.add("revision " + revision + " was made twice", other, operation);
                    }
                });
            }
        }

        private static void watches(Evidence evidence, Findings findings) {
            Map<Long, List<Event>> told = new HashMap<>();
            Map<Long, WatchStory> by = new HashMap<>();
            for (WatchStory story : evidence.watches()) {
                if (story.isOfEverything()) {
                    LogRebuild.revisions(story).forEach((revision, events) -> {
                        List<Event> bare =
                                events.stream().map(AgreementCheck::bare).toList();
                        WatchStory other = by.putIfAbsent(revision, story);
                        if (!bare.equals(told.computeIfAbsent(revision, first -> bare)) && other != null) {
                            findings.add(
                                    "two watches were told different events of revision " + revision,
                                    other.opened(),
                                    story.opened());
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

    /** All peers have the same history. The hashes are taken after writes and compactions have stopped. */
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
