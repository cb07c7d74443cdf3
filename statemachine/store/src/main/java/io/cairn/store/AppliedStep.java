package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.store.model.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one command or timer has done.
 *
 * @param text the command or timer in one line
 * @param body a command for the state machine as it was submitted, or null for any other step
 * @param checksum covers all changes of the state machine's data and of logs, including those that are not in {@code writes}
 */
public record AppliedStep(
        String user, String text, @Nullable Bytes body, Outcome outcome, List<Write> writes, int checksum) {
    /**
     * @param key a key, a log's name or a timer's ID
     * @param position the position of a record, and otherwise 0
     * @param value for a timer, the time at which it is due. Null if the key or timer was removed.
     */
    public record Write(
            Target target,
            Bytes key,
            long position,
            @Nullable Bytes value) {}

    /** The kind of data that a write changes. */
    public enum Target {
        MACHINE_KEY,
        SHARED_KEY,
        LOG,
        TIMER
    }

    /** Returns whether clients could not tell the steps apart, except by the message of an exception. */
    public boolean hasEffectOf(AppliedStep other) {
        return text.equals(other.text)
                && comparable(outcome).equals(comparable(other.outcome))
                && writes.equals(other.writes)
                && checksum == other.checksum;
    }

    private static Object comparable(Outcome outcome) {
        if (outcome instanceof Outcome.Failed failed) {
            return failed.cause() instanceof Rejection rejection
                    ? rejection.toString()
                    : failed.cause().getClass().getName();
        }
        return outcome;
    }
}
