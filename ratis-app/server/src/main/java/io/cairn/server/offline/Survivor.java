package io.cairn.server.offline;

import io.cairn.log.bootstrap.SurvivingDirectory;
import io.cairn.log.raft.EntryConsumer;
import io.cairn.log.ratis.storage.LogContents;
import io.cairn.log.ratis.storage.LogContents.LogDamage;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Member;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.store.Inspection;
import io.cairn.statemachine.store.StoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of one surviving data directory.
 *
 * @param term the last persisted term; -1 if none
 * @param base the newest readable state; null if none
 * @param snapshotIndex index of the newest readable snapshot; 0 if none
 * @param logged the last configuration in the log; null if none
 * @param problems human-readable descriptions of what is unreadable
 */
record Survivor(
        SurvivingDirectory directory,
        long term,
        LogContents log,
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

    /** The base state or, without one, that of an empty store, for a log that goes back to the beginning. */
    StoredState state() {
        return base == null
                ? new StoredState(Position.START, 1, -1)
                : base.inspection().state();
    }

    LogContents readLog(EntryConsumer consumer) throws IOException {
        return directory.log().read(state().position().index(), consumer);
    }

    /** Whether there is no gap between the state and the start of the log. */
    boolean isContiguous() {
        return log.first() > 0 && log.first() <= state().position().index() + 1;
    }

    /** The last recoverable entry; {@link Position#START} if there is none. */
    Position end() {
        Position applied = state().position();
        return isContiguous() && log.last().index() > applied.index() ? log.last() : applied;
    }

    boolean isUsable() {
        return end().index() > 0;
    }

    /** Whether every entry the peer ever acknowledged is recoverable. */
    boolean isIntact() {
        return isUsable() && problems.isEmpty();
    }

    /** Whether it may have acknowledged entries that its log no longer has. */
    boolean hasLostLog() {
        LogDamage damage = log.damage();
        return damage != null && !damage.torn() || problems.contains(SurvivorReader.LOG_GONE);
    }

    /** The last configuration known to the peer. */
    Configuration configuration() {
        if (logged != null && isContiguous()) {
            return logged;
        }
        return base == null
                ? new Configuration(directory.identity().founders(), List.of())
                : base.inspection().configuration();
    }

    List<Member> members() {
        return base == null ? List.of() : base.inspection().members();
    }

    /** Raft's up-to-date rule: compares the last term, then the last index. */
    boolean isBehind(Survivor other) {
        Position mine = end();
        Position theirs = other.end();
        return mine.term() != theirs.term() ? mine.term() < theirs.term() : mine.index() < theirs.index();
    }

    /**
     * Store files that were read and found intact.
     *
     * @param files the database directory
     * @param inspection their metadata
     */
    record Base(Path files, Inspection inspection) {
        Position position() {
            return inspection.state().position();
        }
    }
}
