package io.cairn.client.internal.engine;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.concurrent.Backoff;
import java.time.Duration;

/** Says what a failure means, for consumers and workers alike. */
public record RetryPolicy(int maxAttempts, Duration maxBackoff) {
    /** The first delay is this fraction of the longest. */
    private static final int FIRST_DELAY_DIVISOR = 50;

    sealed interface Verdict {
        /** The attempt counts as failed. */
        record Retry(Duration delay) implements Verdict {}

        record DeadLetter() implements Verdict {}

        /** The record is not to blame, so the attempt does not count. */
        record Wait(Throwable outage, Duration delay) implements Verdict {}
    }

    /** @param attempt the number of the attempt that has failed, or of consecutive failures of a call */
    Verdict judge(Failure failure, int attempt) {
        Throwable cause = failure.cause();
        Verdict wait = new Verdict.Wait(cause, backoff(attempt));
        return switch (failure.origin()) {
            // The longest delay lets other jobs go first, in case only this one meets the outage.
            case HANDLER ->
                Failure.outageIn(cause)
                        .<Verdict>map(outage -> new Verdict.Wait(outage, maxBackoff))
                        .orElseGet(() -> Failure.isFinal(cause) ? new Verdict.DeadLetter() : count(cause, attempt));
            case DEADLINE -> count(cause, attempt);
            case COMMIT -> Failure.isRejection(cause) ? count(cause, attempt) : wait;
            // One record must not stop a whole queue for lack of a permission that only it needs.
            case DEAD_LETTER ->
                Failure.isRejection(cause)
                                || cause instanceof CairnException known && known.kind() == Kind.PERMISSION_DENIED
                        ? new Verdict.Retry(backoff(attempt))
                        : wait;
            case CALL -> wait;
        };
    }

    private Verdict count(Throwable cause, int attempt) {
        if (attempt >= maxAttempts) {
            return new Verdict.DeadLetter();
        }
        return new Verdict.Retry(cause instanceof Failure.RetryLater later ? later.delay : backoff(attempt));
    }

    private Duration backoff(int failures) {
        return Backoff.delay(maxBackoff.dividedBy(FIRST_DELAY_DIVISOR), maxBackoff, failures);
    }
}
