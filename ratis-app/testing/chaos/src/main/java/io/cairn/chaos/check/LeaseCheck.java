package io.cairn.chaos.check;

import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.LeaseTimeToLiveResponse;
import io.cairn.chaos.history.HistoryEntry.FirstState;
import io.cairn.chaos.history.HistoryEntry.Healed;
import io.cairn.chaos.history.HistoryEntry.InjectedFault;
import io.cairn.chaos.history.Invocation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks lease expiry. A lease must not expire before its TTL has elapsed since the last acknowledged renewal was sent,
 * measured with the clients' monotonic clock. Once all faults are healed, a lease may outlive its TTL only by a grace
 * period.
 */
final class LeaseCheck implements Check {
    private final Duration grace;

    /** @param grace how long a lease may outlive its TTL, to allow for a leader change and expiry delay */
    LeaseCheck(Duration grace) {
        this.grace = grace;
    }

    @Override
    public List<Violation> check(Evidence evidence) {
        Findings findings = new Findings("lease");
        Map<Long, LeaseHistory> leases = LeaseHistory.all(evidence.history());
        evidence.writers().leaseExpiries().forEach((revision, id) -> {
            LeaseHistory lease = leases.get(id);
            long seen = evidence.observed().first(revision);
            if (lease == null && !evidence.isRestored()) {
                findings.add("lease " + id + " ended at revision " + revision + ", but no client had requested it");
            } else if (lease != null && isEarly(lease, seen)) {
                findings.add("lease " + id + " ended at revision " + revision + ", seen at " + seen
                        + ", although it was safe until " + lease.safeUntil);
            }
        });
        for (Invocation operation : evidence.history().operations()) {
            LeaseHistory lease = leases.get(gone(operation));
            if (lease != null && lease.granted < operation.called() && isEarly(lease, operation.returned())) {
                findings.add("reported as expired, although it was safe until " + lease.safeUntil, operation);
            }
        }
        outlived(evidence, leases, findings);
        return findings.all();
    }

    private static boolean isEarly(LeaseHistory lease, long seen) {
        return seen < lease.safeUntil && seen < lease.revoked;
    }

    /** Returns the ID of the lease that the response reports as gone, or 0 if there is none. */
    private static long gone(Invocation operation) {
        return Responses.of(operation)
                .map(response -> {
                    if (response instanceof LeaseKeepAliveResponse kept) {
                        return kept.getTTL() <= 0 ? kept.getID() : 0L;
                    } else if (response instanceof LeaseTimeToLiveResponse left) {
                        return left.getTTL() == -1 && left.getGrantedTTL() == 0 ? left.getID() : 0L;
                    }
                    return 0L;
                })
                .orElse(0L);
    }

    private void outlived(Evidence evidence, Map<Long, LeaseHistory> leases, Findings findings) {
        long end = evidence.history().operations().stream()
                .filter(op -> Responses.of(op).isPresent())
                .mapToLong(Invocation::returned)
                .max()
                .orElse(Long.MIN_VALUE);
        LongStream faults = evidence.history().all(InjectedFault.class).stream().mapToLong(InjectedFault::ended);
        LongStream healings = evidence.history().all(Healed.class).stream().mapToLong(Healed::at);
        LongStream restores = evidence.history().all(FirstState.class).stream().mapToLong(FirstState::at);
        long calm = Stream.of(faults, healings, restores)
                .flatMapToLong(times -> times)
                .max()
                .orElse(Long.MIN_VALUE);
        Stream<KeyValue> left = evidence.log().state().values().stream();
        left.mapToLong(KeyValue::getLease).filter(id -> id != 0).distinct().forEach(id -> {
            LeaseHistory lease = leases.get(id);
            if (lease != null) {
                long from = Math.max(lease.renewed, calm);
                if (from != Long.MIN_VALUE && end - from > lease.ttl + grace.toNanos()) {
                    findings.add("lease " + id + " still has keys " + Duration.ofNanos(end - from)
                            + " after its last renewal");
                }
            }
        });
    }
}
