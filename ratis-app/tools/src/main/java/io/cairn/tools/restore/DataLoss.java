package io.cairn.tools.restore;

import io.cairn.consensus.raft.EntryConsumer;
import io.cairn.store.batch.Entry;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.List;

/** Describes the data that a recovery would lose. */
final class DataLoss {
    private DataLoss() {}

    /** Describes the loss due to missing directories. */
    static String ofVoters(Survivors survivors) {
        List<String> lost = survivors.lostVoters();
        if (survivors.mostAdvanced().isEmpty()) {
            return "everything: no directory can be used";
        }
        if (!survivors.mayLackAcknowledged()) {
            return "nothing that was acknowledged: the lost voters are not a majority";
        }
        return "what a majority among " + String.join(", ", lost) + " acknowledged and no directory here has received"
                + " yet, if there is any: these disks do not record it";
    }

    /**
     * Returns a warning to put before the description of the loss if the chosen directory's store has diverged from the
     * majority. Otherwise, returns an empty string.
     */
    static String ofWrongData(Survivor chosen) {
        return chosen.hasDiverged()
                ? "any data that is incorrect on " + chosen.name() + ", which has diverged; in addition, "
                : "";
    }

    /** Describes the loss due to choosing a directory other than the most advanced. */
    static String ofChoice(Survivors survivors, Survivor mostAdvanced, Survivor chosen) throws IOException {
        long common = survivors.common(mostAdvanced, chosen);
        CommandCounter counter = new CommandCounter(common);
        mostAdvanced.readRaftLog(counter);
        return survivors.missingEntries(chosen) + " entries that "
                + mostAdvanced.directory().path() + " has and "
                + chosen.directory().path() + " has not, from " + (common + 1) + " to "
                + mostAdvanced.end().index() + ", with " + counter.commands + " commands of clients"
                + (counter.complete() ? "" : " or more") + "; of these "
                + Math.max(0, survivors.committedIndex() - common) + " entries are known to be committed";
    }

    /** Counts the client commands after an index. */
    private static final class CommandCounter implements EntryConsumer {
        private final long after;
        private long first;
        private long commands;

        private CommandCounter(long after) {
            this.after = after;
        }

        /** Returns whether the Raft log still held every entry after the index. */
        private boolean complete() {
            return first != 0 && first <= after + 1;
        }

        private void at(EntryId entryId) {
            if (first == 0) {
                first = entryId.index();
            }
        }

        @Override
        public void apply(EntryId entryId, Entry entry, int bytes) {
            at(entryId);
            if (entryId.index() > after) {
                entry.batches()
                        .forEach(batch -> commands += batch.commands().stream()
                                .filter(sent -> !sent.command().terms().has(Trait.HOUSEKEEPING))
                                .count());
            }
        }

        @Override
        public void configuration(EntryId entryId, Configuration configuration) {
            at(entryId);
        }

        @Override
        public void advance(EntryId entryId) {
            at(entryId);
        }
    }
}
