package io.cairn.consensus.recovery;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.DivergenceMarker;
import io.cairn.consensus.directory.RepairEvidence;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.store.ReplicatedState;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.UnsupportedRocksDbException;
import io.cairn.store.offline.Inspection;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a corrupt store before the Raft log starts. The data comes from a local snapshot, from a replay of the Raft
 * log, or from another peer. A store that has diverged from the majority is rebuilt only from that majority. The repair
 * keeps the peer's votes and acknowledged entries, and saves the replaced files as {@link RepairEvidence}. After a
 * crash, the next startup continues the repair.
 */
public record StoreRepair(
        DataDirectory directory, SnapshotStore snapshots, RemoteSnapshots others, ReplicatedState.Factory states) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRepair.class);

    /** Matches snapshot names, including those set aside as corrupt. */
    private static final Pattern SNAPSHOT_NAME = Pattern.compile("\\d+_(\\d+)(\\.corrupt)?");

    /**
     * Opens the live store. If it is corrupt, sets it aside and opens an empty store instead.
     *
     * @throws StartRefusedException if the store is corrupt, and the last repair is too recent
     */
    ReplicatedState open() throws IOException, StartRefusedException {
        String corruption = knownCorruption();
        if (corruption == null) {
            try {
                return states.open(directory.store());
            } catch (FaultException fault) {
                if (!fault.isCorruption()) {
                    throw fault;
                }
                corruption = String.valueOf(fault.getMessage());
            }
        }
        setAside(corruption);
        return states.open(directory.store());
    }

    private @Nullable String knownCorruption() throws IOException {
        DivergenceMarker divergenceMarker = directory.divergenceMarker();
        if (divergenceMarker != null) {
            return "after entry " + divergenceMarker.index()
                    + (divergenceMarker.superseded()
                            ? ", the cluster continued from the data of other members"
                            : ", a majority had other data");
        }
        return directory.isSuspect() ? verify() : null;
    }

    /** Verifies the store and returns a description of the corruption; null if there is none. */
    private @Nullable String verify() throws IOException {
        if (Files.exists(directory.store())) {
            LOG.warn("the store may be corrupt: verifying all of it");
            try {
                Inspection.verify(Inspection.live(directory.store()));
            } catch (FaultException | FileNotFoundException corruption) {
                return String.valueOf(corruption.getMessage());
            }
            LOG.warn("the store is intact");
        }
        directory.clearSuspect();
        return null;
    }

    private void setAside(String corruption) throws IOException, StartRefusedException {
        if (Files.exists(directory.corruptStore())) {
            // The live store is only the remains of an interrupted repair.
            DurableFiles.delete(directory.store());
            return;
        }
        DivergenceMarker divergenceMarker = directory.divergenceMarker();
        if (divergenceMarker != null && divergenceMarker.superseded()) {
            LOG.warn("setting the live store aside: {}", corruption);
            directory.evidence().beginWithoutCorruption(Files.createDirectories(directory.store()), corruption);
        } else {
            String obstacle = directory.evidence().obstacle();
            if (obstacle != null) {
                throw new StartRefusedException("the store is corrupt: " + corruption + ". " + obstacle);
            }
            LOG.error("the live store is corrupt: {}", corruption);
            directory.evidence().begin(Files.createDirectories(directory.store()), corruption);
        }
        DurableFiles.rename(directory.store(), directory.corruptStore());
    }

    /**
     * Finds a snapshot that the Raft log continues from, for a store that is empty or behind the newest snapshot.
     * Returns null if the Raft log suffices.
     *
     * @throws StartRefusedException if no source has the required data
     */
    @Nullable
    Snapshot source(ReplicatedState store, RaftLogFiles raftLog) throws IOException, StartRefusedException {
        long needed = needed(raftLog);
        DivergenceMarker divergenceMarker = directory.divergenceMarker();
        return divergenceMarker == null
                ? fromAnywhere(store, needed)
                : fetch(
                        Math.max(needed, divergenceMarker.index()),
                        divergenceMarker.majority()::contains,
                        snapshots.list());
    }

    /** Clears the markers and saves the replaced files as evidence. Call once the store has been rebuilt. */
    void finish() throws IOException {
        directory.clearSuspect();
        if (Files.exists(directory.corruptStore())) {
            directory.evidence().keep(directory.corruptStore(), snapshots.quarantined());
            LOG.warn(
                    "the store was repaired; the replaced files are in {}",
                    directory.evidence().directory());
        }
    }

    /**
     * Returns an intact local snapshot or, if necessary, a snapshot from any other peer. Returns null if the Raft log
     * suffices.
     */
    private @Nullable Snapshot fromAnywhere(ReplicatedState store, long needed)
            throws IOException, StartRefusedException {
        List<Snapshot> bad = new ArrayList<>();
        Snapshot good = local(bad, needed);
        if (good == null && needed > store.lastEntry().index()) {
            return fetch(needed, anyone -> true, bad);
        }
        quarantine(bad);
        if (good == null) {
            LOG.warn(
                    "no snapshot can be used: replaying the Raft log from entry {}",
                    store.lastEntry().index() + 1);
        } else {
            LOG.warn("the live store is at {}: restoring the snapshot {}", store.lastEntry(), good.lastIncluded());
        }
        return good;
    }

    /**
     * Returns the minimum snapshot index that the Raft log can continue from. If the Raft log is empty, this is the
     * index of the newest snapshot. An older snapshot would not suffice, because this peer has acknowledged all entries
     * up to that index.
     */
    private long needed(RaftLogFiles raftLog) throws IOException, StartRefusedException {
        long raftLogStart = raftLog.exists() ? raftLog.firstIndex() : 0;
        if (raftLogStart > 0) {
            return raftLogStart - 1;
        }
        long snapshotIndex = 0;
        for (String entry : DurableFiles.names(directory.snapshots())) {
            Matcher name = SNAPSHOT_NAME.matcher(entry);
            snapshotIndex = name.matches() ? Math.max(snapshotIndex, Long.parseLong(name.group(1))) : snapshotIndex;
        }
        if (snapshotIndex == 0) {
            throw new StartRefusedException(
                    "the store is corrupt, and neither a Raft log nor a snapshot shows this peer's last index. "
                            + directory.remedy());
        }
        return snapshotIndex;
    }

    private @Nullable Snapshot local(List<Snapshot> bad, long needed) throws IOException {
        for (Snapshot snapshot : snapshots.list()) {
            if (snapshot.lastIncluded().index() >= needed) {
                if (isIntact(snapshots, snapshot)) {
                    return snapshot;
                }
                bad.add(snapshot);
            }
        }
        return null;
    }

    /** Reads all of a snapshot, and logs any corruption. */
    static boolean isIntact(SnapshotStore snapshots, Snapshot snapshot) throws IOException {
        try {
            snapshots.verify(snapshot);
            // The manifest may have been made from a table that was already corrupt.
            Inspection.verify(snapshot.files());
            return true;
        } catch (CorruptSnapshotException | FaultException e) {
            LOG.error("the snapshot {} is corrupt: {}", snapshot.lastIncluded(), e.getMessage());
            return false;
        }
    }

    private Snapshot fetch(long needed, LongPredicate sources, List<Snapshot> bad)
            throws IOException, StartRefusedException {
        LOG.warn("no local file restores the store to entry {}: fetching what is missing from another peer", needed);
        try {
            others.fetch(needed, sources, snapshots, directory.incoming());
        } catch (UnsupportedRocksDbException e) {
            // Neither other peers nor a reset would help.
            throw e;
        } catch (IOException e) {
            throw new StartRefusedException(
                    "the store is corrupt, no local snapshot can replace it, and " + e.getMessage()
                            + ". Start any other peers, then this one again; do the following only if that does not"
                            + " help. "
                            + directory.remedy(),
                    e);
        }
        // Bad snapshots are set aside only after the fetch, which reuses their intact files.
        quarantine(bad);
        Snapshot fetched = snapshots.installIfFinished(directory.incoming());
        if (fetched == null) {
            throw new IOException("the fetched snapshot is older than the local one");
        }
        LOG.warn("restoring the snapshot {} of another peer", fetched.lastIncluded());
        return fetched;
    }

    private void quarantine(List<Snapshot> bad) throws IOException {
        for (Snapshot snapshot : bad) {
            snapshots.quarantine(snapshot);
        }
    }

    /** Fetches a snapshot from another peer, for a peer whose own files are corrupt. */
    @FunctionalInterface
    public interface RemoteSnapshots {
        /**
         * Fetches and verifies a snapshot. Blocks.
         *
         * @param minIndex the minimum index that the local Raft log can continue from
         * @param sources a filter for the ids of the peers that may send the snapshot
         * @param reusable local snapshots whose intact files need not be fetched
         * @param directory destination of the finished snapshot
         * @throws IOException if no peer has a suitable snapshot or none responds
         */
        void fetch(long minIndex, LongPredicate sources, SnapshotStore reusable, Path directory) throws IOException;
    }
}
