package io.cairn.chaos.load;

import io.cairn.chaos.history.Invocation.Completion;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.util.Set;

/** Classifies a failed request as either definitely not applied or of unknown outcome. */
final class FailureClassifier {
    /** Codes with which etcd rejects a request without applying it. */
    private static final Set<Status.Code> DEFINITE = Set.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.OUT_OF_RANGE,
            Status.Code.NOT_FOUND,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.RESOURCE_EXHAUSTED);

    private static final String FROM_SERVER = "etcdserver: ";

    private FailureClassifier() {}

    static Completion of(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String text = String.valueOf(status.getDescription());
        boolean refused = DEFINITE.contains(status.getCode()) && text.startsWith(FROM_SERVER);
        if (refused || neverSent(status)) {
            return new Completion.Refused(status.getCode().name(), text);
        }
        return new Completion.Unknown(status.getCode().name(), text);
    }

    /** Returns whether the request was never sent because the connection attempt failed. */
    private static boolean neverSent(Status status) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException) {
                return true;
            }
        }
        return false;
    }
}
