package io.cairn.tools.restore;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Verification;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.directory.SurvivingDirectory;
import io.cairn.consensus.raft.EntryConsumer;
import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.consensus.ratis.storage.RaftLogContents.RaftLogCorruption;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.store.batch.Entry;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.offline.Inspection;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.Survivor.Base;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a whole data directory and verifies its checksums. Read-only. */
final class SurvivorReader {
    static final String RAFT_LOG_GONE =
            "its Raft log is missing: entries that it acknowledged but did not apply are lost";
    static final String DIVERGED = "its data may be wrong: the peer stopped to replace it with that of other members";

    /** How much of the directory is verified. */
    enum Depth {
        EVERYTHING,
        /** Leaves out the snapshots that the store has passed, each of which may be as large as the store. */
        NEWEST_STATE
    }

    private final SurvivingDirectory directory;
    private final ToolListener listener;
    private final List<String> problems = new ArrayList<>();
    private @Nullable Base base;
    private long snapshotIndex;
    private long done;
    private long total;

    SurvivorReader(SurvivingDirectory directory, ToolListener listener) {
        this.directory = directory;
        this.listener = listener;
    }

    Survivor read(Depth depth) throws IOException {
        List<Path> snapshots = snapshots();
        RaftLogFiles files = directory.raftLog();
        boolean logged = files.exists();
        total = logged ? files.bytes() : 0;
        for (Path snapshot : snapshots) {
            total += DurableFiles.totalSize(snapshot.resolve(Manifest.FILES));
        }
        live();
        for (Path snapshot : snapshots) {
            snapshot(snapshot, depth);
        }
        LastConfiguration last = new LastConfiguration();
        long covered = base == null ? 0 : base.lastEntry().index();
        RaftLogContents raftLog = files.read(covered, last);
        String loss = raftLogLoss(files, raftLog, covered);
        if (loss != null) {
            problems.add(loss);
        }
        if (directory.hasDiverged()) {
            problems.add(DIVERGED);
        }
        // The data of a directory with this marker is valid, but it may lack entries that the member acknowledged.
        String diverged = directory.historyConflictReason();
        if (diverged != null) {
            problems.add("it is marked as diverged and will not start" + (diverged.isEmpty() ? "" : ": " + diverged));
        }
        boolean lost = loss != null || diverged != null;
        long term = logged ? files.term() : -1;
        Survivor survivor = new Survivor(directory, term, raftLog, lost, base, snapshotIndex, last.found, problems);
        if (raftLog.first() > 0 && !survivor.isContiguous()) {
            problems.add("its Raft log begins at entry " + raftLog.first()
                    + ", but the newest state that can be read ends at "
                    + survivor.state().lastEntry().index() + ": the Raft log cannot be replayed");
        }
        return new Survivor(directory, term, raftLog, lost, base, snapshotIndex, last.found, problems);
    }

    /** Returns whether the peer may have acknowledged something that was recorded only in its Raft log. */
    private boolean mayHaveAcknowledged() {
        Identity.Phase phase = directory.identity().phase();
        return phase == Identity.Phase.STARTED || phase == Identity.Phase.LISTED;
    }

    private void live() {
        try {
            Path live = Inspection.live(directory.store());
            long bytes = DurableFiles.totalSize(live);
            total += bytes;
            progress("the store");
            Inspection.verify(live);
            use(new Base(live, Inspection.of(live)));
            done += bytes;
        } catch (IOException | FaultException e) {
            problems.add("the live store cannot be used: " + e.getMessage());
        }
    }

    private void snapshot(Path path, Depth depth) {
        try {
            progress("the snapshot " + path.getFileName());
            Manifest manifest = Manifest.read(path.resolve(Manifest.NAME));
            if (depth == Depth.NEWEST_STATE
                    && base != null
                    && base.lastEntry().index() >= manifest.info().index()) {
                return;
            }
            Verification.shape(path, manifest);
            Path files = path.resolve(Manifest.FILES);
            Verification.contents(files, manifest);
            use(new Base(files, Inspection.of(files)));
            snapshotIndex = Math.max(snapshotIndex, manifest.info().index());
            done += manifest.bytes();
        } catch (IOException | FaultException e) {
            problems.add("the snapshot " + path.getFileName() + " cannot be used: " + e.getMessage());
        }
    }

    private void use(Base found) {
        Base known = base;
        if (known == null || found.lastEntry().index() > known.lastEntry().index()) {
            base = found;
        }
    }

    /**
     * Lists the snapshots, including a snapshot that was received but not yet installed. Excludes incomplete and
     * quarantined snapshots.
     */
    private List<Path> snapshots() throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory.snapshots())) {
            DurableFiles.list(directory.snapshots()).stream()
                    .filter(p -> p.getFileName().toString().matches("\\d+_\\d+"))
                    .forEach(found::add);
        }
        if (Files.exists(directory.incoming().resolve(Manifest.NAME))) {
            found.add(directory.incoming());
        }
        return found;
    }

    /** Describes why the Raft log may lack acknowledged entries. Returns null if it is complete. */
    private @Nullable String raftLogLoss(RaftLogFiles files, RaftLogContents raftLog, long covered) throws IOException {
        if (!files.exists()) {
            return mayHaveAcknowledged() ? RAFT_LOG_GONE : null;
        }
        RaftLogCorruption corruption = raftLog.corruption();
        if (corruption != null && !corruption.torn()) {
            return "its Raft log can be read only up to entry " + (corruption.index() - 1) + ": " + corruption;
        }
        return files.lostEntries(raftLog, covered);
    }

    private void progress(String what) {
        listener.progress("reading " + what + " of " + directory.identity().name(), done, total);
    }

    private static final class LastConfiguration implements EntryConsumer {
        private @Nullable Configuration found;

        @Override
        public void apply(EntryId entryId, Entry entry, int bytes) {}

        @Override
        public void configuration(EntryId entryId, Configuration configuration) {
            found = configuration;
        }

        @Override
        public void advance(EntryId entryId) {}
    }
}
