package io.cairn.client.replica;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Log;
import io.cairn.client.Op;
import io.cairn.client.replica.SavedState.Seal;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the snapshots of the state that is built from a log of commands. The snapshots are kept in two logs, which are
 * overwritten alternately. The newest intact snapshot is never overwritten, and commands are trimmed only up to the
 * older snapshot. A writer may therefore crash at any point, and the next writer removes the incomplete snapshot.
 * Thread-safe.
 */
final class SnapshotPair<S extends MemoryState> {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplica.class);

    /**
     * The maximum number of attempts to load a snapshot. A few attempts suffice, because a retry is needed only if
     * other replicas have overwritten both snapshot logs in the meantime.
     */
    private static final int RESTORE_ATTEMPTS_MAX = 5;

    private static final List<String> SUFFIXES = List.of("/snapshot-1", "/snapshot-0");

    private final CairnClient client;
    private final String name;
    private final Log commands;
    private final Supplier<S> empty;

    SnapshotPair(CairnClient client, String name, Supplier<S> empty) {
        this.client = client;
        this.name = name;
        this.commands = client.log(name);
        this.empty = empty;
    }

    /** Returns the current state of both snapshot logs, starting with the log that has the newer snapshot. */
    List<SnapshotLog> survey() {
        return SUFFIXES.stream()
                .map(suffix -> SnapshotLog.survey(client, name + suffix))
                .sorted(Comparator.comparingLong(SnapshotLog::position).reversed())
                .toList();
    }

    /** Keeps the retention of a prefix from trimming those of the three logs that exist. */
    void exemptExisting() {
        Stream.concat(Stream.of(""), SUFFIXES.stream())
                .map(suffix -> client.log(name + suffix))
                .filter(log -> log.info().next() > 1)
                .forEach(SnapshotPair::exempt);
    }

    /** Leaves it to other replicas if this user may only read. A retention that was set for the log itself stays. */
    static void exempt(Log log) {
        try {
            Log.Info info = log.info();
            if (info.inheritsRetention() || info.retention().equals(Log.Retention.NONE)) {
                log.retain(Log.Retention.NONE);
            }
        } catch (CairnException e) {
            if (e.kind() != Kind.PERMISSION_DENIED) {
                throw e;
            }
        }
    }

    /** Returns the state of the newest loadable snapshot, or else the initial state if no command has been trimmed. */
    StateAt<S> restore() {
        for (int attempt = 0; attempt < RESTORE_ATTEMPTS_MAX; attempt++) {
            List<SnapshotLog> logs = survey();
            try {
                return restore(logs);
            } catch (CairnException e) {
                if (e.kind() != Kind.FAILED_PRECONDITION || logs.equals(survey())) {
                    throw e;
                }
            }
        }
        String message = "the snapshots of " + name + " are replaced faster than this replica downloads them";
        throw new CairnException(Kind.TIMEOUT, Applied.NO, message, null);
    }

    private StateAt<S> restore(List<SnapshotLog> logs) {
        RuntimeException unloadable = null;
        for (SnapshotLog log : logs) {
            Optional<SavedState> saved = intact(log);
            saved.ifPresent(
                    found -> StateId.of(empty.get()).requireReads(found.seal().active(), name));
            try {
                if (saved.isPresent()) {
                    return saved.get().loadInto(empty.get());
                }
            } catch (RuntimeException e) {
                LOG.warn("cannot load the snapshot in " + log.name(), e);
                unloadable = e;
            }
        }
        long first = commands.info().first();
        if (first > 1) {
            String message = "the log " + name + " is trimmed before position " + first
                    + ", and no snapshot that covers this can be loaded";
            throw new CairnException(Kind.FAILED_PRECONDITION, Applied.NO, message, unloadable);
        }
        return new StateAt<>(empty.get(), 0, Instant.EPOCH, StateId.NONE);
    }

    private Optional<SavedState> intact(SnapshotLog log) {
        Optional<SavedState> saved = log.download().filter(found -> isContinued(found.seal()));
        if (saved.isEmpty() && log.seal().isPresent()) {
            LOG.warn("ignoring the snapshot in " + log.name() + ", which is corrupt or out of date");
        }
        return saved;
    }

    /**
     * Returns whether the log of commands still contains the snapshot's last command. The timestamp distinguishes that
     * command from another that got the same position after a restore of the cluster.
     */
    private boolean isContinued(Seal seal) {
        return SnapshotLog.entry(commands, seal.position())
                .filter(command -> command.time().equals(seal.time()))
                .isPresent();
    }

    /**
     * Writes a snapshot and trims the commands that the previous snapshot covers.
     *
     * @param logs a {@link #survey} from before the state was saved
     * @throws CairnException WRONG_POSITION if another replica wrote a snapshot concurrently
     */
    void write(List<SnapshotLog> logs, SavedState saved) {
        // Load the state once, so that a bug in save or load shows up before the commands are trimmed.
        saved.loadInto(empty.get());
        Optional<SnapshotLog> kept =
                logs.stream().filter(log -> intact(log).isPresent()).findFirst();
        SnapshotLog target = logs.get(kept.equals(Optional.of(logs.get(1))) ? 0 : 1);
        exempt(client.log(target.name()));
        target.overwrite(saved, Op.trim(name, kept.map(SnapshotLog::position).orElse(1L)));
    }
}
