package io.cairn.tools.restore;

import io.cairn.server.machine.MachineJournal;
import io.cairn.server.machine.ReplayDriver;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The history of the state machine's calls, as recorded in the journals of the surviving directories. */
record SurvivingHistory(
        List<Survivor> survivors, List<MachineJournal> journals, MachineJournal chosen, ToolListener listener)
        implements ReplayDriver.History, AutoCloseable {
    static SurvivingHistory open(List<Survivor> survivors, Survivor chosen, ToolListener listener) throws IOException {
        List<MachineJournal> journals = new ArrayList<>();
        try {
            for (Survivor survivor : survivors) {
                journals.add(new MachineJournal(survivor.directory().path()));
            }
        } catch (IOException e) {
            journals.forEach(MachineJournal::close);
            throw e;
        }
        return new SurvivingHistory(survivors, journals, journals.get(survivors.indexOf(chosen)), listener);
    }

    @Override
    public @Nullable String skipReason(long index) {
        return journals.stream()
                .flatMap(journal -> Stream.ofNullable(journal.skipReason(index)))
                .findFirst()
                .orElse(null);
    }

    @Override
    public boolean wasApplied(long index) {
        return journals.stream().anyMatch(journal -> journal.passed() >= index)
                || survivors.stream()
                        .anyMatch(survivor -> survivor.state().lastEntry().index() >= index);
    }

    @Override
    public boolean contradicts(long index, EntryAttempt.Effects effects) {
        return chosen.contradicts(index, effects);
    }

    @Override
    public void superseded(long index) {
        listener.warn("at entry " + index
                + ", the cluster continued from another peer's data; the recovered state continues from this peer's");
    }

    @Override
    public void close() {
        journals.forEach(MachineJournal::close);
    }
}
