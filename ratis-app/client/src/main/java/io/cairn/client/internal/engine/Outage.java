package io.cairn.client.internal.engine;

/** The consecutive failures of one activity that no record has caused. It delays that activity, and reports the cause. */
final class Outage {
    private final Context context;
    private int failures;
    private long resumeAt;

    Outage(Context context) {
        this.context = context;
    }

    /** Failures during the delay count as one, because they come from calls that were already under way. */
    void failed(Throwable cause) {
        failures += isDelaying() || failures == Integer.MAX_VALUE ? 0 : 1;
        if (context.settings().retries().judge(new Failure(Failure.Origin.CALL, cause), failures)
                instanceof RetryPolicy.Verdict.Wait wait) {
            resumeAt = context.loop().after(wait.delay());
        }
        context.problems().outage(this, cause, failures);
    }

    void ended() {
        if (failures > 0) {
            failures = 0;
            context.problems().solved(this);
        }
    }

    boolean isOngoing() {
        return failures > 0;
    }

    /** Returns whether the activity must wait. The engine advances when that is over. */
    boolean isDelaying() {
        return failures > 0 && !context.loop().isDue(resumeAt);
    }
}
