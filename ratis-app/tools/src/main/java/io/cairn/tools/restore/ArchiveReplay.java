package io.cairn.tools.restore;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.api.admin.RaftMember;
import io.cairn.api.admin.RaftMembers;
import io.cairn.server.machine.ReplayDriver;
import io.cairn.store.ReplayTarget;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Files of the archive, and the point in time up to which they are replayed.
 *
 * @param source supplies the verified files that continue the backup, in order
 * @param target the point to stop at; empty to apply all files
 * @param compare whether the replayed state must match the peer's state at the end of each file
 */
record ArchiveReplay(Source source, long files, Optional<PointInTime> target, boolean compare, Observer observer) {
    /** Watches a replay. */
    interface Observer {
        Observer NONE = _ -> {};

        /** Receives the store before the first entry and after each entry. */
        void passed(Store store);

        /** Receives each entry whose commands are about to run. */
        default void runs(EntryId entryId, Entry entry) {}

        /** Returns whether the replay should end without reading further files. */
        default boolean isSatisfied() {
            return false;
        }
    }

    /** The number of history rows that one garbage collection step examines, which bounds its memory. */
    private static final int COLLECTED_ROWS = 10_000;

    /** Thrown if the target position lies before the backup or after the replayed archive files. */
    static final class MissedException extends IOException {
        private static final long serialVersionUID = 1L;

        MissedException(String message) {
            super(message);
        }
    }

    /** Thrown if the replay needs a state machine that it was not given, or is not allowed to run. */
    static final class MissingCodeException extends IOException {
        private static final long serialVersionUID = 1L;

        MissingCodeException(String message) {
            super(message);
        }
    }

    private static final class DifferenceException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        DifferenceException(String message) {
            super(message);
        }
    }

    /** Supplies the archive files in order. */
    interface Source {
        CommittedEntries next() throws IOException;
    }

    /**
     * Replays the archive onto the store. Reads all files, even if the point in time is reached before the last file.
     */
    void replay(Store store, Function<ReplayDriver.History, ReplayDriver> code, ToolListener listener)
            throws IOException {
        Skipped skipped = new Skipped(new HashSet<>(), compare);
        ReplayDriver driver = code.apply(skipped);
        try (driver) {
            store.drive(driver);
            replay(store, skipped, listener);
        } catch (DifferenceException e) {
            throw new ToolException(
                    e.getMessage()
                            + (driver.ranOtherBuild()
                                    ? " The cluster ran a build of this state machine with a different JSON library or compiler than this tool has. To run the build that is stored in the backup, use --run-code instead of --state-machine"
                                    : " Its state machine may be nondeterministic or not the one given, or a peer was rolled back to an older copy of its disk; begin with another backup. To accept the difference, add --skip-hash-check"),
                    e);
        } catch (FaultException e) {
            if (driver.lacksCode()) {
                throw new MissingCodeException(String.valueOf(e.getMessage()));
            }
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * The entries that the archive marks as skipped. In a skipped entry, a call of the state machine stalled, so no
     * peer ran the entry's calls. The peers have applied all other entries normally.
     */
    private record Skipped(Set<Long> indexes, boolean compare) implements ReplayDriver.History {
        @Override
        public @Nullable String skipReason(long index) {
            return indexes.contains(index)
                    ? "a call stalled in Raft log entry " + index + " of the cluster that this one was restored from"
                    : null;
        }

        @Override
        public boolean wasApplied(long index) {
            return true;
        }

        @Override
        public void superseded(long index) {
            if (compare) {
                throw new FaultException("at entry " + index
                        + ", the cluster continued from one peer's data, which a replay cannot reproduce;"
                        + " begin with a later backup. To accept the difference, add --skip-hash-check");
            }
        }
    }

    private void replay(Store store, Skipped skipped, ToolListener listener) throws IOException {
        if (target.orElse(null) instanceof PointInTime.Position && store.hasReached(last())) {
            throw new MissedException("was saved after that record");
        }
        if (store.lastEntry().index() > lastIndex()) {
            throw new MissedException("was saved after that entry");
        }
        observer.passed(store);
        boolean reached = false;
        for (long done = 0; done < files && !observer.isSatisfied(); done++) {
            listener.progress("replaying the Raft log: " + done + " of " + files + " files done", 0, 1);
            CommittedEntries file = source.next();
            reached = reached || !apply(file, store, skipped);
            collectGarbage(store);
        }
        if (target.orElse(null) instanceof PointInTime.Position && !reached) {
            throw new MissedException("and its archive do not reach that record");
        }
        if (store.status().timeMillis() > lastMillis()) {
            throw new ToolException("this backup already contains writes up to "
                    + Instant.ofEpochMilli(store.status().timeMillis()) + "; specify an earlier one to begin with");
        }
    }

    private ReplayTarget last() {
        return switch (target.orElse(null)) {
            case PointInTime.Position record -> new ReplayTarget.Position(record.log(), record.position());
            case PointInTime.Revision last -> new ReplayTarget.Revision(last.revision());
            case null, default -> ReplayTarget.NONE;
        };
    }

    private long lastMillis() {
        return target.orElse(null) instanceof PointInTime.Time last
                ? last.instant().toEpochMilli()
                : Long.MAX_VALUE;
    }

    private long lastIndex() {
        return target.orElse(null) instanceof PointInTime.Index last ? last.index() : Long.MAX_VALUE;
    }

    /** Applies the entries of a file. Returns false if the point in time to restore is reached within the file. */
    private boolean apply(CommittedEntries file, Store store, Skipped skipped) {
        long index = file.getFirstIndex();
        for (CommittedEntry archived : file.getEntriesList()) {
            EntryId entryId = new EntryId(archived.getTerm(), index++);
            if (entryId.index() > lastIndex()) {
                return false;
            }
            if (archived.hasConfiguration()) {
                store.applyConfiguration(entryId, configuration(archived.getConfiguration()));
            } else if (archived.hasCommands()) {
                Entry entry = decode(archived, entryId);
                if (entry.timeMillis() > lastMillis()) {
                    return false;
                }
                if (archived.getSkipped()) {
                    skipped.indexes().add(entryId.index());
                } else {
                    observer.runs(entryId, entry);
                }
                store.applyUpTo(last(), entryId, entry.timeMillis(), entry.batches());
            }
            observer.passed(store);
            if (store.hasReached(last()) || observer.isSatisfied()) {
                return false;
            }
            if (compare && entryId.index() == file.getStateIndex()) {
                requireSameResult(file, store);
            }
        }
        return true;
    }

    static Entry decode(CommittedEntry archived, EntryId entryId) {
        try {
            return EntryCodec.decode(archived.getCommands().asReadOnlyByteBuffer());
        } catch (MalformedBatchException e) {
            throw new ToolException("this build cannot read entry " + entryId.index() + " of the archive ("
                    + e.getMessage() + "); use the build that the peers ran");
        }
    }

    private static Configuration configuration(RaftMembers members) {
        return new Configuration(participants(members.getCurrentList()), participants(members.getPreviousList()));
    }

    private static List<Participant> participants(List<RaftMember> members) {
        return members.stream()
                .map(member -> new Participant(member.getId(), member.getAddress(), member.getVoter()))
                .toList();
    }

    /**
     * Fails if the replayed state differs from the state that the file records. Skips the check if the store has
     * already applied later entries, because the file may overlap the backup or another file.
     */
    private static void requireSameResult(CommittedEntries file, Store store) {
        try (View view = store.view()) {
            boolean same = view.revision() == file.getRevision()
                    && view.timeMillis() == file.getTimeMs()
                    && view.checksum() == file.getChecksum();
            if (!same && view.lastEntry().index() <= file.getStateIndex()) {
                throw new DifferenceException(
                        "after entry " + file.getStateIndex() + ", the replay differs from what the peer had.");
            }
        }
    }

    /**
     * Deletes compacted history. Otherwise the store would accumulate the whole history, which the cluster never held
     * at one time.
     */
    private static void collectGarbage(Store store) {
        int examined;
        do {
            examined = store.tables().collectGarbage(COLLECTED_ROWS);
        } while (examined > 0);
    }
}
