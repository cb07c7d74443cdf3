package io.cairn.chaos.check;

import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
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
     * Revision order respects real time: an operation issued after a revision was seen is ordered after it, and no
     * revision is seen before the operation that created it was issued. Together with the read and write checks, this
     * amounts to strict serializability.
     */
    static final class RealTimeCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("real time");
            Sightings sightings = evidence.sightings();
            for (Invocation operation : evidence.history().operations()) {
                if (Answers.isLinearizable(operation.request())) {
                    Answers.of(operation).ifPresent(response -> {
                        long seen = sightings.before(operation.called());
                        long least = Answers.changed(response) ? seen + 1 : seen;
                        if (Answers.revision(response) < least) {
                            findings.add("stale: revision " + seen + " had been seen before it was called", operation);
                        }
                    });
                }
            }
            evidence.writers().operations().forEach((revision, operation) -> {
                if (operation.called() > sightings.first(revision)) {
                    String when = " was seen at " + sightings.first(revision) + ", before this was called";
                    findings.add("revision " + revision + when, operation);
                }
            });
            return findings.all();
        }
    }

    /** Revisions never decrease on one connection to one process, even for serializable reads. */
    static final class ConnectionCheck implements Check {
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("connection");
            Map<Long, Invocation> newest = new HashMap<>();
            evidence.history().operations().stream()
                    .filter(op ->
                            Answers.isOfKeys(op.request()) && Answers.of(op).isPresent())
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
            return Answers.of(operation).map(Answers::revision).orElse(0L);
        }
    }

    /**
     * A process serves no client until it has caught up with everything clients saw before it started. So no read, even
     * a serializable one, returns older state, and a watch from the current revision receives no older events. Only a
     * process that cannot reach a majority may serve its own stale state.
     */
    static final class StartCheck implements Check {
        /** Reports only the first bad response and watch per process: a lagging one produces thousands. */
        @Override
        public List<Violation> check(Evidence evidence) {
            Findings findings = new Findings("start");
            Starts starts = new Starts(evidence);
            Set<Starts.Known> guilty = new HashSet<>();
            for (Invocation operation : evidence.history().operations()) {
                starts.of(operation.peer(), operation.called())
                        .ifPresent(known -> wrong(operation, known)
                                .filter(first -> guilty.add(known))
                                .ifPresent(what -> findings.add(what + known.text(), operation, known.started())));
            }
            guilty.clear();
            for (WatchStory story : evidence.watches()) {
                starts.of(story.opened().peer(), story.opened().at())
                        .ifPresent(known -> wrong(story, known)
                                .filter(first -> guilty.add(known))
                                .ifPresent(what -> findings.add(what + known.text(), story.opened(), known.started())));
            }
            return findings.all();
        }

        private static Optional<String> wrong(Invocation operation, Starts.Known known) {
            long asked = operation.request() instanceof RangeRequest range ? range.getRevision() : 0;
            if (operation.outcome() instanceof Completion.Refused refused) {
                boolean future = refused.text().contains(CompactionCheck.FUTURE) && asked <= known.revision();
                return future ? Optional.of("revision " + asked + " is of the future") : Optional.empty();
            }
            return Answers.of(operation).map(Answers::revision).flatMap(revision -> {
                if (revision < known.revision()) {
                    return Optional.of("answered at revision " + revision);
                }
                return asked > 0 && asked < known.compacted()
                        ? Optional.of("read revision " + asked)
                        : Optional.empty();
            });
        }

        private static Optional<String> wrong(WatchStory story, Starts.Known known) {
            long start = story.opened().request().getStartRevision();
            long first = story.responses().stream()
                    .flatMap(response -> response.getEventsList().stream())
                    .mapToLong(event -> event.getKv().getModRevision())
                    .min()
                    .orElse(Long.MAX_VALUE);
            long from = Math.min(story.from(), first);
            if (start == 0 && from <= known.revision()) {
                return Optional.of("a watch from now on began at revision " + from);
            } else if (start > 0 && start < known.compacted() && first < Long.MAX_VALUE) {
                return Optional.of("a watch was told of revision " + first);
            }
            return Optional.empty();
        }
    }
}
