package io.cairn.server.offline;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.api.admin.RaftMember;
import io.cairn.api.admin.RaftMembers;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Versions;
import io.cairn.statemachine.command.BatchCodec.MalformedBatchException;
import io.cairn.statemachine.command.Entry;
import io.cairn.statemachine.command.EntryCodec;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Files of the shipped log, and the moment up to which they are replayed.
 *
 * @param in has the files as delimited messages. The CLI has verified them, and that they continue the backup
 * @param lastRevision the replay stops right after the timer or command that makes it; {@link #NO_LIMIT} for none
 * @param lastMillis entries with a later time are left out; {@link #NO_LIMIT} for none
 * @param compare whether the result must be what the peer had at the end of each file
 */
record ShippedLog(InputStream in, long files, long lastRevision, long lastMillis, boolean compare) {
    static final long NO_LIMIT = Long.MAX_VALUE;

    /** Bounds the memory for deleting compacted history. */
    private static final int COLLECTED_ROWS = 10_000;

    /** Reads all files, even if the moment comes earlier, and reports the revision and the time that it reached. */
    void replay(Store store, @Nullable StateMachine machine, Report report) throws IOException, OfflineException {
        boolean reached = false;
        for (long done = 0; done < files; done++) {
            report.progress("replaying the log: " + done + " of " + files + " files done", 0, 1);
            CommittedEntries file = CommittedEntries.parseDelimitedFrom(in);
            if (file == null) {
                throw new OfflineException("got only " + done + " of " + files + " files of the shipped log");
            }
            reached = reached || !apply(file, store, machine);
            collectGarbage(store);
        }
        if (store.timeMillis() > lastMillis) {
            throw new OfflineException("this backup has writes of " + Instant.ofEpochMilli(store.timeMillis())
                    + "; specify an earlier one to begin with");
        }
        report.put("revision", store.revision());
        report.put("time", store.timeMillis());
    }

    /** Returns false if the moment lies before the end of the file. */
    private boolean apply(CommittedEntries file, Store store, @Nullable StateMachine machine) throws OfflineException {
        long index = file.getFirstIndex();
        for (CommittedEntry shipped : file.getEntriesList()) {
            Position position = new Position(shipped.getTerm(), index++);
            if (shipped.hasConfiguration()) {
                store.applyConfiguration(position, configuration(shipped.getConfiguration()));
            } else if (shipped.hasCommands()) {
                Entry entry = decode(shipped, position);
                if (entry.timeMillis() > lastMillis) {
                    return false;
                }
                requireMachine(store.versions(), machine);
                store.applyUpTo(lastRevision, position, entry.timeMillis(), entry.batches());
            }
            if (store.revision() >= lastRevision) {
                return false;
            }
            if (compare && position.index() == file.getStateIndex()) {
                requireSameResult(file, store);
            }
        }
        return true;
    }

    private static Entry decode(CommittedEntry shipped, Position position) throws OfflineException {
        try {
            return EntryCodec.decode(shipped.getCommands().asReadOnlyByteBuffer());
        } catch (MalformedBatchException e) {
            throw new OfflineException("this build cannot read entry " + position.index() + " of the shipped log ("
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

    private static void requireMachine(Versions versions, @Nullable StateMachine given) throws OfflineException {
        Versions.Machine active = versions.machine();
        if (active != null && versions.mismatchWith(given) != null) {
            throw new OfflineException("replaying the log needs version " + active.version() + " of the state machine "
                    + active.name() + ": give it with --state-machine=FILE");
        }
    }

    /** The store may be past that entry, if the file overlaps the backup or another file. */
    private static void requireSameResult(CommittedEntries file, Store store) throws OfflineException {
        try (View view = store.view()) {
            boolean same = view.revision() == file.getRevision()
                    && view.timeMillis() == file.getTimeMs()
                    && view.checksum() == file.getChecksum();
            if (!same && view.position().index() <= file.getStateIndex()) {
                throw new OfflineException("after entry " + file.getStateIndex() + ", the replay differs from what the"
                        + " peer had. Give the --state-machine and --skip-command that it had, or begin with another"
                        + " backup. To accept the difference, add --skip-hash-check");
            }
        }
    }

    /** Otherwise the store would grow by the whole history, which the cluster never had at once. */
    private static void collectGarbage(Store store) {
        int examined;
        do {
            examined = store.collectGarbage(COLLECTED_ROWS);
        } while (examined > 0);
    }
}
