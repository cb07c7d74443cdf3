package io.cairn.chaos.check;

import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.history.Revisions;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks that no response is older than what clients already knew. */
final class OrderChecks {
    private OrderChecks() {}

    /**
     * Checks that revision order respects real time. An operation issued after a revision was seen is ordered after it,
     * and no revision is seen before the operation that created it was issued. Together with the read and write checks,
     * this amounts to strict serializability.
     */
    static final class RealTimeCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("real time");
            ObservedRevisions observed = evidence.observed();
            for (Invocation operation : evidence.history().operations()) {
                if (Responses.isLinearizable(operation.request())) {
                    Responses.of(operation).ifPresent(response -> {
                        long seen = observed.before(operation.called());
                        long least = Responses.changed(response) ? seen + 1 : seen;
                        if (Revisions.of(response) < least) {
                            findings.add("stale: revision " + seen + " had been seen before it was called", operation);
                        }
                    });
                }
            }
            evidence.writers().operations().forEach((revision, operation) -> {
                if (operation.called() > observed.first(revision)) {
                    String when = " was seen at " + observed.first(revision) + ", before this was called";
                    findings.add("revision " + revision + when, operation);
                }
            });
            return findings.all();
        }
    }

    /** Checks that revisions never decrease on one connection to one process, even for serializable reads. */
    static final class ConnectionCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("connection");
            Map<Long, Invocation> newest = new HashMap<>();
            evidence.history().operations().stream()
                    .filter(op -> Responses.isKeyValue(op.request())
                            && Responses.of(op).isPresent())
                    .sorted(Comparator.comparingLong(Invocation::called))
                    .forEach(op -> {
                        Invocation before = newest.put(op.connection(), op);
                        if (before != null && before.returned() <= op.called() && revision(before) > revision(op)) {
                            findings.add(
                                    "connection " + op.connection() + " to " + op.peer() + " went back from revision "
                                            + revision(before) + " to " + revision(op),
                                    before,
                                    op);
                        }
                    });
            return findings.all();
        }

        private static long revision(Invocation operation) {
            return Responses.of(operation).map(Revisions::of).orElse(0L);
        }
    }

    /**
     * Checks that a process serves no client until it has caught up with everything that clients saw before it started.
     * No read may return older state, not even a serializable read, and a watch from the current revision must not
     * receive older events. Only a process that cannot reach a majority may serve its own stale state.
     */
    static final class StartCheck implements Check {
        /**
         * Reports only the first wrong response and watch of each process, because a lagging process produces
         * thousands.
         */
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("start");
            StartRequirements starts = new StartRequirements(evidence);
            Set<StartRequirements.Requirement> reported = new HashSet<>();
            for (Invocation operation : evidence.history().operations()) {
                starts.of(operation.peer(), operation.called())
                        .ifPresent(known -> wrong(operation, known)
                                .filter(first -> reported.add(known))
                                .ifPresent(what -> findings.add(what + known.text(), operation, known.started())));
            }
            reported.clear();
            for (WatchHistory recorded : evidence.watches()) {
                starts.of(recorded.opened().peer(), recorded.opened().at())
                        .ifPresent(known -> wrong(recorded, known)
                                .filter(first -> reported.add(known))
                                .ifPresent(
                                        what -> findings.add(what + known.text(), recorded.opened(), known.started())));
            }
            return findings.all();
        }

        private static Optional<String> wrong(Invocation operation, StartRequirements.Requirement known) {
            long requested = operation.request() instanceof RangeRequest range ? range.getRevision() : 0;
            if (operation.outcome() instanceof Completion.Refused refused) {
                boolean future = refused.text().contains(CompactionCheck.FUTURE) && requested <= known.revision();
                return future
                        ? Optional.of("revision " + requested + " was rejected as a future revision")
                        : Optional.empty();
            }
            return Responses.of(operation).map(Revisions::of).flatMap(revision -> {
                if (revision < known.revision()) {
                    return Optional.of("responded at revision " + revision);
                }
                return requested > 0 && requested < known.compacted()
                        ? Optional.of("read revision " + requested)
                        : Optional.empty();
            });
        }

        private static Optional<String> wrong(WatchHistory recorded, StartRequirements.Requirement known) {
            long start = recorded.opened().request().getStartRevision();
            long first = recorded.responses().stream()
                    .flatMap(response -> response.getEventsList().stream())
                    .mapToLong(event -> event.getKv().getModRevision())
                    .min()
                    .orElse(Long.MAX_VALUE);
            long from = Math.min(recorded.from(), first);
            if (start == 0 && from <= known.revision()) {
                return Optional.of("a watch from the current revision began at revision " + from);
            } else if (start > 0 && start < known.compacted() && first < Long.MAX_VALUE) {
                return Optional.of("a watch received revision " + first);
            }
            return Optional.empty();
        }
    }
}
