package io.cairn.tools.restore;

import io.cairn.consensus.directory.SurvivingDirectory;
import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.server.machine.MachineJournal;
import io.cairn.server.machine.ReplayDriver;
import io.cairn.store.Store;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The entries that a stopped peer has in its Raft log, but not yet in the files of its store. */
record RaftLogTail(SurvivingDirectory directory, MachineJournal journal, ToolListener listener)
        implements ReplayDriver.History {
    void replay(Store store, Function<ReplayDriver.History, ReplayDriver> code) throws IOException {
        RaftLogFiles files = directory.raftLog();
        long stored = store.lastEntry().index();
        if (!files.exists() || files.firstIndex() > stored + 1) {
            listener.warn("the Raft log does not continue the store, which ends at entry " + stored);
            return;
        }
        try (ReplayDriver driver = code.apply(this)) {
            store.drive(driver);
            RaftLogContents.RaftLogCorruption corruption = files.read(
                            stored, new ReplayedState.Replay(store, new EntryId(0, Long.MAX_VALUE)))
                    .corruption();
            if (corruption != null && !corruption.torn() && corruption.index() > stored) {
                listener.warn(
                        "the Raft log can be read only up to entry " + (corruption.index() - 1) + ": " + corruption);
            }
        } catch (FaultException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
        long committed = Math.max(stored, files.commitIndex());
        if (store.lastEntry().index() > committed) {
            listener.warn("the data includes the entries after " + committed
                    + ", which this peer had not recorded as committed");
        }
    }

    @Override
    public @Nullable String skipReason(long index) {
        return journal.skipReason(index);
    }

    @Override
    public boolean wasApplied(long index) {
        return journal.passed() >= index;
    }

    @Override
    public void superseded(long index) {
        listener.warn("at entry " + index + ", the cluster continued from another peer's data");
    }
}
