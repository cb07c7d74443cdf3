package io.cairn.server.rpc;

import io.cairn.store.model.LogGap;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The errors about positions and sequence numbers in logs. Clients parse their texts; see {@code log.proto}. */
public final class LogErrors {
    private LogErrors() {}

    static StatusRuntimeException wrongPosition(String log, long next) {
        return error(Status.FAILED_PRECONDITION, "wrong position; the next position of the log " + log + " is " + next);
    }

    public static StatusRuntimeException of(LogGap gap) {
        return switch (gap.kind()) {
            case WRONG_POSITION -> wrongPosition(gap.log(), gap.number());
            case TRIMMED ->
                error(
                        Status.OUT_OF_RANGE,
                        "trimmed; the first position of the log " + gap.log() + " is " + gap.number());
            case DELETED -> error(Status.OUT_OF_RANGE, "deleted; the log " + gap.log() + " was deleted");
            case FORGOTTEN ->
                error(
                        Status.OUT_OF_RANGE,
                        "deleted; unread records may have been deleted, but there were too many deletions to check");
            case RESTORED ->
                error(
                        Status.OUT_OF_RANGE,
                        "other history; a restore has lost this sequence number, and the last that it kept is "
                                + gap.number());
            case BEYOND_END ->
                error(
                        Status.OUT_OF_RANGE,
                        "other history; this sequence number is from another cluster, since the last one here is "
                                + gap.number());
        };
    }

    private static StatusRuntimeException error(Status status, String text) {
        return status.withDescription("cairn: " + text).asRuntimeException();
    }
}
