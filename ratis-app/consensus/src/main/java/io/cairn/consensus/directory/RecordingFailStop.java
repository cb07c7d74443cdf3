package io.cairn.consensus.directory;

import io.cairn.consensus.FailStop;
import io.cairn.consensus.FailStop.DivergedFromMajorityException;
import io.cairn.consensus.FailStop.HistoryConflictException;
import io.cairn.consensus.FailStop.RemovedException;
import io.cairn.consensus.FailStop.RepairableException;
import io.cairn.store.model.FaultException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records why the peer stopped, so that the next startup can act on it immediately. */
public record RecordingFailStop(DataDirectory directory, FailStop failStop) implements FailStop {
    private static final Logger LOG = LoggerFactory.getLogger(RecordingFailStop.class);

    @Override
    public void stop(String what, Throwable cause) {
        try {
            record(what, cause);
        } catch (IOException e) {
            LOG.warn("cannot record why this peer stops", e);
        }
        if (!(cause instanceof DivergedFromMajorityException) && !isCorruption(cause)) {
            failStop.stop(what, cause);
            return;
        }
        if (cause instanceof DivergedFromMajorityException diverged && diverged.isSuperseded()) {
            failStop.stop(what + "; the next startup fetches their data", new RepairableException(cause));
            return;
        }
        String obstacle = directory.evidence().obstacle();
        if (obstacle == null) {
            failStop.stop("the store is corrupt; the next startup repairs it: " + what, new RepairableException(cause));
        } else {
            failStop.stop("the store is corrupt: " + what + ". " + obstacle, cause);
        }
    }

    private void record(String what, Throwable cause) throws IOException {
        if (cause instanceof RemovedException) {
            directory.markRemoved();
        } else if (cause instanceof HistoryConflictException) {
            directory.markHistoryConflict(what);
        } else if (cause instanceof DivergedFromMajorityException diverged) {
            directory.markDiverged(
                    new DivergenceMarker(diverged.index(), diverged.majority(), diverged.isSuperseded()));
        } else if (isCorruption(cause)) {
            directory.markSuspect(what);
        }
    }

    private static boolean isCorruption(Throwable cause) {
        for (Throwable one = cause; one != null; one = one.getCause()) {
            if (one instanceof FaultException fault && fault.isCorruption()) {
                return true;
            }
        }
        return false;
    }
}
