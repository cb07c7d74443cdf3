package io.cairn.tools.restore;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.DirectoryReset;
import io.cairn.consensus.directory.PersistedSettings;
import io.cairn.server.machine.MachineFile;
import io.cairn.server.machine.ReplayDriver;
import io.cairn.store.model.FaultException;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.SurvivorReader.Depth;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Recovers from the data directories of stopped peers after a majority is permanently lost. Each method blocks, reads
 * the directories in full, and keeps peers from starting on them meanwhile. A rejected request throws
 * {@link ToolException}. Thread-safe.
 */
public record Recovery(ToolListener listener) {
    /**
     * @param lost what the new cluster lacks, in one line
     * @param majority whether the directories are a majority of the old voters, so that starting their peers would be
     *     enough
     */
    public record Plan(DirectoryReport from, String lost, boolean majority) {
        /** Returns the number of Raft entries that the recovery applies to the stored state. */
        public long replayed() {
            return from.extent().lastIndex() - from.extent().appliedIndex();
        }
    }

    /**
     * @param oldRevision the old cluster's revision after applying its whole Raft log
     * @param time the old cluster's time at its last recovered entry
     */
    public record Result(Plan plan, long oldRevision, Instant time, List<RestoredMember> members) {}

    /** @param token the cluster's {@code --initial-cluster-token}, if the moved files recorded it */
    public record Reset(Path movedTo, Optional<String> token) {}

    /** Reports which directory is the most advanced, and what a recovery would lose. Changes nothing. */
    public RecoveryReport inspect(List<Path> directories) throws IOException {
        try (Survivors survivors = Survivors.read(directories, Depth.EVERYTHING, listener)) {
            return RecoveryReport.of(survivors);
        } catch (FaultException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Runs the same checks as {@link #commit}, but creates nothing. */
    public Plan plan(RecoveryRequest request) throws IOException {
        request.machine().load();
        NewDataDirectories.requireEmpty(request.cluster());
        try (Survivors survivors = Survivors.read(request.directories(), Depth.EVERYTHING, listener)) {
            return new RecoveryChoice(survivors, request).plan();
        } catch (FaultException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Creates the data directories of a new cluster, with every entry of the chosen directory's Raft log applied. */
    public Result commit(RecoveryRequest request) throws IOException {
        MachineFile machine = request.machine().load();
        NewDataDirectories.requireEmpty(request.cluster());
        try (Survivors survivors = Survivors.read(request.directories(), Depth.EVERYTHING, listener)) {
            return create(request.cluster(), survivors, new RecoveryChoice(survivors, request).plan(), machine);
        } catch (FaultException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
    }

    Result create(NewCluster cluster, Survivors survivors, Plan plan, @Nullable MachineFile machine)
            throws IOException {
        try (NewDataDirectories members = NewDataDirectories.open(cluster, listener)) {
            Path scratch = members.workspace().resolveSibling("replay");
            ReplayedState state = replay(survivors, survivors.in(plan.from().path()), machine, scratch);
            List<RestoredMember> filled =
                    cluster.addresses().size() == 1 ? members.adopt(state.snapshot()) : members.fill(state, 0, true);
            DurableFiles.delete(scratch);
            return new Result(plan, state.revision(), state.time(), filled);
        }
    }

    /**
     * Replays the Raft log. The state machine code stored in the directory may run, because a peer's own directory is
     * as trustworthy as the peer.
     */
    private ReplayedState replay(Survivors survivors, Survivor from, @Nullable MachineFile machine, Path scratch)
            throws IOException {
        try (SurvivingHistory history = SurvivingHistory.open(survivors.all(), from, listener);
                ReplayDriver driver = new ReplayDriver(machine, true, history)) {
            return ReplayedState.of(from, driver, scratch, listener);
        }
    }

    /**
     * Moves the files of a stopped peer aside, so that it fetches the data from the others at its next startup. Deletes
     * nothing.
     *
     * @param clusterId the id of a cluster that the caller has found to have a majority without this peer
     */
    public Reset reset(Path directory, long clusterId) throws IOException {
        try {
            Path aside = DirectoryReset.run(directory.toAbsolutePath(), clusterId);
            return new Reset(aside, DataDirectory.persistedSettings(aside).map(PersistedSettings::token));
        } catch (StartRefusedException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        } catch (AccessDeniedException e) {
            throw new ToolException("no access to " + e.getMessage() + "; run this as the peer's user", e);
        }
    }
}
