package io.cairn.client.internal;

import io.cairn.api.log.ErrorDetails;
import io.grpc.Status;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Carries the reason and the position that the server sent with an error. It is attached to the exception as the cause. */
public final class ReportedReason extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final @Nullable Long position;

    /** Creates the cause. The position is null if the reason refers to none. */
    public ReportedReason(String reason, @Nullable Long position) {
        super(reason, null, false, false);
        this.position = position;
    }

    /** Returns the status with the details attached, if there are any. */
    static Status attach(Status status, ErrorDetails details) {
        return details.getReason().isEmpty()
                ? status
                : status.withCause(
                        new ReportedReason(details.getReason(), details.hasPosition() ? details.getPosition() : null));
    }

    /** Returns the position or sequence number that the reason refers to, if there is one. */
    public Optional<Long> position() {
        return Optional.ofNullable(position);
    }
}
