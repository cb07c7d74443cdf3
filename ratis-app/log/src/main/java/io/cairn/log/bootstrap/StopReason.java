package io.cairn.log.bootstrap;

import io.cairn.log.FailStop;
import io.cairn.log.FailStop.DivergedException;
import io.cairn.log.FailStop.RemovedException;
import io.cairn.statemachine.FaultException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records why the peer stopped, so that the next start can act on it immediately. */
public record StopReason(DataDirectory directory, FailStop failStop) implements FailStop {
    private static final Logger LOG = LoggerFactory.getLogger(StopReason.class);

    @Override
    public void stop(String what, Throwable cause) {
        String message = what;
        try {
            if (cause instanceof RemovedException) {
                directory.removed();
            } else if (cause instanceof DivergedException) {
                directory.diverged(what);
            } else if (isDamage(cause)) {
                message = "the store is damaged; the next start repairs it from local files or from another peer: "
                        + what;
                directory.markSuspect(message);
            }
        } catch (IOException e) {
            LOG.warn("cannot record why this peer stops", e);
        }
        failStop.stop(message, cause);
    }

    private static boolean isDamage(Throwable cause) {
        for (Throwable one = cause; one != null; one = one.getCause()) {
            if (one instanceof FaultException fault && fault.isDamage()) {
                return true;
            }
        }
        return false;
    }
}
