package io.cairn.consensus.ratis;

import io.cairn.consensus.raft.RefusedException;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;

/** Distinguishes configuration changes that definitely failed from those with an unknown outcome. */
final class ChangeFailures {
    /**
     * Failures that guarantee that nothing was appended. Loss of leadership is not such a failure: it is reported the
     * same way whether or not the entry was replicated.
     */
    private static final Set<Class<?>> DEFINITE = Set.of(
            LeaderNotReadyException.class,
            ReconfigurationInProgressException.class,
            ReconfigurationTimeoutException.class,
            SetConfigurationException.class);

    private ChangeFailures() {}

    /** Returns a {@link RefusedException} if nothing was changed; otherwise the failure's cause. */
    static Throwable classify(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return DEFINITE.contains(cause.getClass())
                ? new RefusedException(RefusedException.Reason.TOO_BUSY, cause)
                : cause;
    }
}
