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
 * @param source has the files in order, verified, and continuing the backup
 * @param lastRevision the replay stops right after the timer or command that makes it; {@link #NO_LIMIT} for none
 * @param lastMillis entries with a later time are left out; {@link #NO_LIMIT} for none
 * @param compare whether the result must be what the peer had at the end of each file
 */
record ArchiveReplay(Source source, long files, long lastRevision, long lastMillis, boolean compare) {
    static final long NO_LIMIT = Long.MAX_VALUE;

    /** Bounds the memory for deleting compacted history. */
    private static final int COLLECTED_ROWS = 10_000;

    /** Yields one file after the other. */
    interface Source {
        CommittedEntries next() throws IOException;
    }

    /** Reads all files, even if the moment comes earlier. */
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

    /** Returns false if the moment lies before the end of the file. */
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

    /** The store may be past that entry, if the file overlaps the backup or another file. */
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

    /** Otherwise the store would grow by the whole history, which the cluster never had at once. */
    private static void collectGarbage(Store store) {
        int examined;
        do {
            examined = store.tables().collectGarbage(COLLECTED_ROWS);
        } while (examined > 0);
    }
}
