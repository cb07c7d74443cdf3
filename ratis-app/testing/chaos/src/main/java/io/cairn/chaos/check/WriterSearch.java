package io.cairn.chaos.check;

import com.google.protobuf.Message;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.Event.EventType;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.history.Revisions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the operation that created each revision. An acknowledged write reports its revision. Every other revision must
 * come from a lease expiry or from a write with unknown outcome, each applied at most once. The revisions of locks
 * and guarded appends are left to {@link GuardCheck}.
 */
final class WriterSearch {
    private final History history;
    private final EventLog log;
    private final VersionedState timeline;
    private final ObservedRevisions observed;
    private final Findings findings = new Findings("writes");
    private final NavigableMap<Long, Invocation> writers = new TreeMap<>();
    private final Map<Long, Long> leaseExpiries = new HashMap<>();

    WriterSearch(History history, EventLog log, VersionedState timeline, ObservedRevisions observed) {
        this.history = history;
        this.log = log;
        this.timeline = timeline;
        this.observed = observed;
    }

    WriterIndex search() {
        List<Invocation> unknown = new ArrayList<>();
        List<Invocation> revoked = new ArrayList<>();
        for (Invocation operation : history.operations()) {
            if (operation.outcome() instanceof Completion.Acknowledged done) {
                if (operation.request() instanceof LeaseRevokeRequest) {
                    revoked.add(operation);
                } else if (Responses.changed(done.response())) {
                    acknowledged(operation, Revisions.of(done.response()));
                }
            } else if (operation.outcome() instanceof Completion.Unknown && mayWrite(operation.request())) {
                unknown.add(operation);
            }
        }
        revoked.forEach(this::revoked);
        // Match possible lease expiries last. An expiry looks like a client's delete, and could otherwise claim a
        // delete that is the only explanation for another revision.
        List<Long> open = log.between(0, log.last()).stream()
                .filter(r -> !writers.containsKey(r) && !log.at(r).stream().allMatch(GuardCheck::covers))
                .sorted(Comparator.comparing(r -> ended(r) != 0))
                .toList();
        Map<Long, Invocation> found = new Matching(open, unknown, this::couldHaveCreated).pairs();
        writers.putAll(found);
        open.stream().filter(r -> !found.containsKey(r)).forEach(this::leaseExpiry);
        return new WriterIndex(Map.copyOf(writers), Map.copyOf(leaseExpiries), findings.all());
    }

    private static boolean mayWrite(Message request) {
        return request instanceof LeaseRevokeRequest
                || Responses.isKeyValue(request)
                        && !(request instanceof RangeRequest)
                        && Responses.isLinearizable(request);
    }

    private void acknowledged(Invocation operation, long revision) {
        Invocation other = writers.putIfAbsent(revision, operation);
        if (other != null) {
            findings.add("two operations were acknowledged as creating revision " + revision, other, operation);
        } else if (log.at(revision).isEmpty()) {
            findings.add("lost: acknowledged at revision " + revision + ", which does not exist", operation);
        } else if (!wouldCreate(operation, revision)) {
            String there = ShortFormat.text(log.at(revision));
            findings.add("lost: acknowledged at revision " + revision + ", but that is " + there, operation);
        }
    }

    /**
     * Attributes a revision to a lease revocation. The response to a revocation does not show whether keys were
     * deleted, so a write that claims the same revision takes priority.
     */
    private void revoked(Invocation operation) {
        long revision = Responses.of(operation).map(Revisions::of).orElseThrow();
        if (couldHaveCreated(revision, operation)) {
            writers.putIfAbsent(revision, operation);
        }
    }

    private boolean couldHaveCreated(long revision, Invocation operation) {
        return observed.before(operation.called()) < revision
                && operation.called() <= observed.first(revision)
                && wouldCreate(operation, revision);
    }

    private boolean wouldCreate(Invocation operation, long revision) {
        ModelExecution execution = new ModelExecution(timeline.at(revision - 1), revision);
        execution.run(operation.request());
        return !execution.events().isEmpty() && execution.events().equals(bare(log.at(revision)));
    }

    private static List<Event> bare(List<Event> events) {
        return events.stream()
                .map(e -> e.hasPrevKv() ? e.toBuilder().clearPrevKv().build() : e)
                .toList();
    }

    private void leaseExpiry(long revision) {
        long lease = ended(revision);
        if (lease != 0) {
            leaseExpiries.put(revision, lease);
        } else {
            findings.add("no operation explains revision " + revision + ": " + ShortFormat.text(log.at(revision)));
        }
    }

    /** Returns the lease whose expiry would explain the revision, or 0 if there is none. */
    private long ended(long revision) {
        ModelState before = timeline.at(revision - 1);
        long lease = log.at(revision).stream()
                .filter(e -> e.getType() == EventType.DELETE)
                .map(e -> before.get(e.getKv().getKey()))
                .mapToLong(kv -> kv == null ? 0 : kv.getLease())
                .findFirst()
                .orElse(0);
        if (lease == 0) {
            return 0;
        }
        ModelExecution end = new ModelExecution(before, revision);
        end.run(LeaseRevokeRequest.newBuilder().setID(lease).build());
        return end.events().equals(bare(log.at(revision))) ? lease : 0;
    }

    /**
     * The origin of each revision.
     *
     * @param operations keyed by the revision they created, including unacknowledged ones
     * @param leaseExpiries expired leases, keyed by the revision that deleted their keys
     * @param violations lost acknowledged writes and unexplained revisions
     */
    record WriterIndex(Map<Long, Invocation> operations, Map<Long, Long> leaseExpiries, List<Violation> violations) {}

    /**
     * Computes a maximum matching of revisions to the operations that could have created them, using augmenting paths.
     */
    static final class Matching {
        interface Edge {
            boolean couldHaveCreated(long revision, Invocation operation);
        }

        private final Map<Long, List<Invocation>> candidates = new HashMap<>();
        private final Map<Invocation, Long> taken = new HashMap<>();

        Matching(List<Long> revisions, List<Invocation> operations, Edge edge) {
            for (long revision : revisions) {
                candidates.put(
                        revision,
                        operations.stream()
                                .filter(op -> edge.couldHaveCreated(revision, op))
                                .toList());
            }
            revisions.forEach(revision -> assign(revision, new HashSet<>()));
        }

        private boolean assign(long revision, Set<Invocation> tried) {
            for (Invocation operation : candidates.getOrDefault(revision, List.of())) {
                if (tried.add(operation)) {
                    Long other = taken.get(operation);
                    if (other == null || assign(other, tried)) {
                        taken.put(operation, revision);
                        return true;
                    }
                }
            }
            return false;
        }

        Map<Long, Invocation> pairs() {
            Map<Long, Invocation> pairs = new HashMap<>();
            taken.forEach((operation, revision) -> pairs.put(revision, operation));
            return pairs;
        }
    }
}
