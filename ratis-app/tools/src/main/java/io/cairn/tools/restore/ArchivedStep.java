package io.cairn.tools.restore;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.store.AppliedStep;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * What one command or timer has done in a replay.
 *
 * @param index the Raft log entry, which may have several steps
 * @param command the command or timer in one line
 * @param body a command for the state machine as it was submitted, and otherwise empty
 * @param result the state machine's result, the cause of a failure, or the branch of a transaction
 */
public record ArchivedStep(
        long index,
        Instant time,
        String user,
        String command,
        Bytes body,
        Verdict verdict,
        Bytes result,
        List<Write> writes) {
    /** How a step has ended. Only the state machine rejects and fails, and the store refuses. */
    public enum Verdict {
        OK,
        REJECTED,
        FAILED,
        REFUSED;

        /** Returns the name that users see. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** See {@link AppliedStep.Target}. */
    public enum Target {
        MACHINE_KEY,
        SHARED_KEY,
        LOG,
        TIMER
    }

    /** See {@link AppliedStep.Write}. */
    public record Write(Target target, Bytes key, long position, Optional<Bytes> value) {}

    public static ArchivedStep of(long index, long timeMillis, AppliedStep step) {
        return new ArchivedStep(
                index,
                Instant.ofEpochMilli(timeMillis),
                step.user(),
                step.text(),
                Objects.requireNonNullElse(step.body(), Bytes.EMPTY),
                verdict(step.outcome()),
                result(step.outcome()),
                step.writes().stream()
                        .map(write -> new Write(
                                Target.valueOf(write.target().name()),
                                write.key(),
                                write.position(),
                                Optional.ofNullable(write.value())))
                        .toList());
    }

    private static Verdict verdict(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Failed failed -> failed.cause() instanceof Rejection ? Verdict.REJECTED : Verdict.FAILED;
            case Outcome.Failure _ -> Verdict.REFUSED;
            default -> Verdict.OK;
        };
    }

    private static Bytes result(Outcome outcome) {
        return switch (outcome) {
            case Outcome.MachineResult returned -> returned.result();
            case Outcome.Failed failed ->
                Bytes.utf8(
                        failed.cause() instanceof Rejection rejection
                                ? rejection.reason()
                                : MachineFailure.describe(failed.cause()));
            case Outcome.Rejected rejected -> Bytes.utf8(rejected.reason().name());
            case Outcome.Failure other -> Bytes.utf8(other.toString());
            case Outcome.Txn txn -> Bytes.utf8(txn.succeeded() ? "then" : "else");
            default -> Bytes.EMPTY;
        };
    }
}
