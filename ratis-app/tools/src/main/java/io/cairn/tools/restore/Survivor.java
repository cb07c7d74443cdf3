package io.cairn.tools.restore;

import io.cairn.consensus.directory.SurvivingDirectory;
import io.cairn.consensus.raft.EntryConsumer;
import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Member;
import io.cairn.store.model.StoredState;
import io.cairn.store.offline.Inspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of one surviving data directory.
 *
 * @param term the last persisted term; -1 if none
 * @param raftLogLost whether the peer may have acknowledged entries that its Raft log no longer has
 * @param base the newest readable state; null if none
 * @param snapshotIndex index of the newest readable snapshot; 0 if none
 * @param logged the last configuration in the Raft log; null if none
 * @param problems human-readable descriptions of what is unreadable, lost or wrong
 */
record Survivor(
        SurvivingDirectory directory,
        long term,
        RaftLogContents raftLog,
        boolean raftLogLost,
        @Nullable Base base,
        long snapshotIndex,
        @Nullable Configuration logged,
        List<String> problems) {
    Survivor {
        problems = List.copyOf(problems);
    }

    String name() {
        return directory.identity().name();
    }

    long id() {
        return directory.identity().id();
    }

    /**
     * Returns the newest readable state. If there is none, returns the state of an empty store, onto which a complete
     * Raft log can be replayed.
     */
    StoredState state() {
        return base == null
                ? new StoredState(EntryId.START, 1, -1)
                : base.inspection().state();
    }

    RaftLogContents readRaftLog(EntryConsumer consumer) throws IOException {
        return directory.raftLog().read(state().lastEntry().index(), consumer);
    }

    /** Returns whether there is no gap between the state and the start of the Raft log. */
    boolean isContiguous() {
        return raftLog.first() > 0 && raftLog.first() <= state().lastEntry().index() + 1;
    }

    /** The last recoverable entry; {@link EntryId#START} if there is none. */
    EntryId end() {
        EntryId applied = state().lastEntry();
        return isContiguous() && raftLog.last().index() > applied.index() ? raftLog.last() : applied;
    }

    boolean isUsable() {
        return end().index() > 0;
    }

    /** Returns whether every entry the peer ever acknowledged is recoverable. */
    boolean isIntact() {
        return isUsable() && problems.isEmpty();
    }

    /** Returns whether the store and the snapshots may have wrong contents. The Raft log is not affected. */
    boolean hasDiverged() {
        return problems.contains(SurvivorReader.DIVERGED);
    }

    /** Returns the last configuration known to the peer. */
    Configuration configuration() {
        if (logged != null && isContiguous()) {
            return logged;
        }
        return base == null
                ? new Configuration(directory.identity().initialMembers(), List.of())
                : base.inspection().configuration();
    }

    List<Member> members() {
        return base == null ? List.of() : base.inspection().members();
    }

    /** Raft's up-to-date rule: compares the last term, then the last index. */
    boolean isBehind(Survivor other) {
        EntryId mine = end();
        EntryId theirs = other.end();
        return mine.term() != theirs.term() ? mine.term() < theirs.term() : mine.index() < theirs.index();
    }

    /**
     * Store files that were read and found intact.
     *
     * @param files the database directory
     * @param inspection their metadata
     */
    record Base(Path files, Inspection inspection) {
        EntryId lastEntry() {
            return inspection.state().lastEntry();
        }
    }
}
