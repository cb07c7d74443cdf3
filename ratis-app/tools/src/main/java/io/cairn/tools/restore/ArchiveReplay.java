package io.cairn.tools.restore;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.api.admin.RaftMember;
import io.cairn.api.admin.RaftMembers;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.BatchCodec.MalformedBatchException;
import io.cairn.store.command.Entry;
import io.cairn.store.command.EntryCodec;
import io.cairn.store.command.Versions;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Files of the archive, and the moment up to which they are replayed.
 *
 * @param source supplies the verified files that continue the backup, in order
 * @param lastRevision the revision to stop at, right after the timer or command that creates it; {@link #NO_LIMIT} for
 *     no limit
 * @param lastMillis the time to stop at; later entries are left out; {@link #NO_LIMIT} for no limit
 * @param compare whether the replayed state must match the peer's state at the end of each file
 */
record ArchiveReplay(Source source, long files, long lastRevision, long lastMillis, boolean compare) {
    static final long NO_LIMIT = Long.MAX_VALUE;

    /** Bounds the memory for deleting compacted history. */
    private static final int COLLECTED_ROWS = 10_000;

    /** Yields one file after the other. */
    interface Source {
        CommittedEntries next() throws IOException;
    }

    /** Replays the archive onto the store. Reads all files, even if the moment is reached before the last file. */
    void replay(Store store, @Nullable StateMachine machine, ToolListener listener) throws IOException {
        boolean reached = false;
        for (long done = 0; done < files; done++) {
            listener.progress("replaying the Raft log: " + done + " of " + files + " files done", 0, 1);
            CommittedEntries file = source.next();
            reached = reached || !apply(file, store, machine);
            collectGarbage(store);
        }
        if (store.timeMillis() > lastMillis) {
            throw new ToolException("this backup has writes of " + Instant.ofEpochMilli(store.timeMillis())
                    + "; specify an earlier one to begin with");
        }
    }

    /** Applies the entries of a file. Returns false if the moment to restore is reached within the file. */
    private boolean apply(CommittedEntries file, Store store, @Nullable StateMachine machine) {
        long index = file.getFirstIndex();
        for (CommittedEntry archived : file.getEntriesList()) {
            EntryId entryId = new EntryId(archived.getTerm(), index++);
            if (archived.hasConfiguration()) {
                store.applyConfiguration(entryId, configuration(archived.getConfiguration()));
            } else if (archived.hasCommands()) {
                Entry entry = decode(archived, entryId);
                if (entry.timeMillis() > lastMillis) {
                    return false;
                }
                requireMachine(store.versions(), machine);
                store.applyUpTo(lastRevision, entryId, entry.timeMillis(), entry.batches());
            }
            if (store.revision() >= lastRevision) {
                return false;
            }
            if (compare && entryId.index() == file.getStateIndex()) {
                requireSameResult(file, store);
            }
        }
        return true;
    }

    private static Entry decode(CommittedEntry archived, EntryId entryId) {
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

    private static void requireMachine(Versions versions, @Nullable StateMachine given) {
        Versions.Machine active = versions.machine();
        if (active != null && versions.mismatchWith(given) != null) {
            throw new ToolException("replaying the Raft log needs version " + active.version()
                    + " of the state machine " + active.name() + ": give it with --state-machine=FILE");
        }
    }

    /**
     * Fails if the replayed state differs from the state that the file records. A store that is already past the entry
     * of that state is accepted, because the file may overlap the backup or another file.
     */
    private static void requireSameResult(CommittedEntries file, Store store) {
        try (View view = store.view()) {
            boolean same = view.revision() == file.getRevision()
                    && view.timeMillis() == file.getTimeMs()
                    && view.checksum() == file.getChecksum();
            if (!same && view.lastEntry().index() <= file.getStateIndex()) {
                throw new ToolException("after entry " + file.getStateIndex() + ", the replay differs from what the"
                        + " peer had. Give the --state-machine and --skip-command that it had, or begin with another"
                        + " backup. To accept the difference, add --skip-hash-check");
            }
        }
    }

    /**
     * Deletes compacted history. Otherwise the store would accumulate the whole history, which the cluster never held
     * at once.
     */
    private static void collectGarbage(Store store) {
        int examined;
        do {
            examined = store.tables().collectGarbage(COLLECTED_ROWS);
        } while (examined > 0);
    }
}
