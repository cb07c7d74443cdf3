package io.cairn.tools.restore;

import io.cairn.server.machine.ReplayDriver;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.AppliedStep;
import io.cairn.store.Store;
import io.cairn.store.batch.Entry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Outcome;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replays the archive of a continuous backup once, to find out what each command did. It begins at the backup that the
 * source names, or else at the oldest that is needed. Its memory does not depend on the data. Each method blocks.
 *
 * @param fromIndex the first Raft log entry to report
 * @param toIndex the last one
 */
public record ArchivedHistory(OfflineSource source, long fromIndex, long toIndex) {
    /** A step with the code that the cluster ran, and with other code. */
    public record Difference(ArchivedStep recorded, ArchivedStep replayed) {}

    /** Passes the steps on in order, until the visitor returns false. */
    public void steps(Predicate<ArchivedStep> visitor) throws IOException {
        replay(new Tracer() {
            @Override
            boolean traced(List<AppliedStep> steps) {
                return steps.stream().allMatch(step -> visitor.test(at(step)));
            }
        });
    }

    /**
     * Runs each entry with other code too, on the state that the recorded code has left, and passes on its first step whose
     * outcome or writes differ, until the visitor returns false.
     *
     * @return the number of steps that were equal
     */
    public long compare(Path stateMachine, Predicate<Difference> visitor) throws IOException {
        StateMachine other =
                Objects.requireNonNull(ReplayMachine.of(stateMachine).load()).instance();
        try (ReplayDriver driver = ReplayDriver.substituting(other, ReplayDriver.History.NONE)) {
            Comparison comparison = new Comparison(driver, visitor);
            replay(comparison);
            return comparison.equal;
        }
    }

    private void replay(Tracer tracer) throws IOException {
        BackupAddress address = source.requireAddress();
        Function<ReplayDriver.History, ReplayDriver> code =
                source.options().machine().drivers();
        try (BackupStore backups = OfflineSource.backups(address)) {
            for (RestorePlan plan : RestorePlanner.of(backups, address).history(fromIndex)) {
                if (!tracer.isSatisfied()) {
                    tracer.store = null;
                    source.replayed(backups, address, plan, code, tracer).close();
                }
            }
        }
    }

    private abstract class Tracer implements ArchiveReplay.Observer {
        private @Nullable Store store;
        private long index;
        private long timeMillis;
        private boolean isSatisfied;

        /** Returns whether to continue. */
        abstract boolean traced(List<AppliedStep> steps);

        void precedes(Store before, EntryId entryId, Entry entry) {}

        final ArchivedStep at(AppliedStep step) {
            return ArchivedStep.of(index, timeMillis, step);
        }

        @Override
        public final void passed(Store current) {
            if (store == null) {
                begin(current);
            }
            isSatisfied |= current.lastEntry().index() >= toIndex;
        }

        private void begin(Store current) {
            long first = current.lastEntry().index() + 1;
            if (index > 0) {
                source.listener().warn("the archive lacks the entries " + (index + 1) + " to " + (first - 1));
            } else if (first > fromIndex) {
                source.listener().info("the history begins at entry " + first);
            }
            store = current;
            current.trace(steps -> isSatisfied |= isWanted() && !traced(steps));
        }

        private boolean isWanted() {
            return index >= fromIndex && index <= toIndex;
        }

        @Override
        public final void runs(EntryId entryId, Entry entry) {
            index = entryId.index();
            timeMillis = entry.timeMillis();
            if (isWanted()) {
                precedes(Objects.requireNonNull(store), entryId, entry);
            }
        }

        @Override
        public final boolean isSatisfied() {
            return isSatisfied;
        }
    }

    private final class Comparison extends Tracer {
        private final ReplayDriver other;
        private final Predicate<Difference> visitor;
        private Optional<List<AppliedStep>> tried = Optional.empty();
        private long equal;

        Comparison(ReplayDriver other, Predicate<Difference> visitor) {
            this.other = other;
            this.visitor = visitor;
        }

        @Override
        void precedes(Store before, EntryId entryId, Entry entry) {
            tried = before.tryOut(entryId, entry, other);
        }

        @Override
        boolean traced(List<AppliedStep> recorded) {
            List<AppliedStep> replayed = tried.orElse(List.of());
            for (int i = 0; tried.isPresent() && i < recorded.size(); i++) {
                AppliedStep step = recorded.get(i);
                AppliedStep again = i < replayed.size() ? replayed.get(i) : notRun(step);
                if (!step.hasEffectOf(again)) {
                    return visitor.test(new Difference(at(step), at(again)));
                }
                equal++;
            }
            return true;
        }

        private static AppliedStep notRun(AppliedStep step) {
            Outcome full = new Outcome.Rejected(0, Outcome.Reason.ENTRY_FULL);
            return new AppliedStep(step.user(), step.text(), step.body(), full, List.of(), 0);
        }
    }
}
