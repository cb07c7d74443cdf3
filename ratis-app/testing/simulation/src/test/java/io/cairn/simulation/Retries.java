package io.cairn.simulation;

import io.cairn.store.command.RequestId;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The model of sessions and idempotency keys. */
final class Retries {
    private record Use(long sequence, long timeMillis) {}

    private final Map<List<Long>, Outcome> outcomes = new HashMap<>();
    private final Map<String, Use> keys = new HashMap<>();
    long keyMillis = Duration.ofDays(1).toMillis();
    boolean isPurged;

    /** Returns whether a session has answered the request, and checks that answer. */
    boolean repeats(RequestId id, Outcome outcome) {
        if (id == null || outcome instanceof Outcome.Rejected || outcome instanceof Outcome.SessionExpired) {
            return false;
        }
        Outcome first = outcomes.putIfAbsent(List.of(id.nonce(), id.sequence()), outcome);
        Check.OUTCOMES_ARE_TRUE.require(
                first == null || isSame(first, outcome), () -> "a retry has got " + outcome + " instead of " + first);
        return first != null;
    }

    private boolean isSame(Outcome first, Outcome again) {
        if (first instanceof Outcome.Submitted batch && again instanceof Outcome.Submitted other) {
            return batch.outcomes().size() == other.outcomes().size()
                    && IntStream.range(0, batch.outcomes().size())
                            .allMatch(i -> isSame(
                                    batch.outcomes().get(i), other.outcomes().get(i)));
        }
        return first instanceof Outcome.Failure
                ? first.getClass() == again.getClass()
                : first.equals(again) || (isPurged && again instanceof Outcome.AlreadyApplied);
    }

    boolean knows(String key) {
        return keys.containsKey(key);
    }

    /** Returns whether a successful write is the repetition of one with the same idempotency key. Keys are never reused for other writes. */
    boolean repeats(String key, long sequence, long nowMillis) {
        Use first = key.isEmpty() ? null : keys.get(key);
        if (first != null && first.sequence == sequence) {
            return true;
        }
        Check.OUTCOMES_ARE_TRUE.require(
                first == null || nowMillis - first.timeMillis >= keyMillis,
                () -> "the key " + key + " was applied twice");
        if (!key.isEmpty()) {
            keys.put(key, new Use(sequence, nowMillis));
        }
        return false;
    }
}
