package io.cairn.server.boot;

import io.cairn.server.disk.FileTrees;
import io.cairn.server.raft.storage.LogFiles;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.checkpoint.Checkpoint;
import io.cairn.statemachine.checkpoint.Checkpoints;
import io.cairn.statemachine.checkpoint.CorruptCheckpointException;
import io.cairn.statemachine.store.Inspection;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a corrupt store before the log starts: from a local checkpoint, by replaying the log, or from another peer.
 * Leaves the log unchanged, and with it the peer's votes and acknowledged entries.
 */
final class StoreRepair {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRepair.class);

    /** Matches checkpoint names, including those set aside as corrupt. */
    private static final Pattern CLAIMED = Pattern.compile("\\d+_(\\d+)(\\.corrupt)?");

    private final DataDirectory directory;
    private final Checkpoints checkpoints;
    private final Supply others;
    private final StoreOptions options;

    StoreRepair(DataDirectory directory, Checkpoints checkpoints, Supply others, StoreOptions options) {
        this.directory = directory;
        this.checkpoints = checkpoints;
        this.others = others;
        this.options = options;
    }

    /** The live store, or an empty one if that is damaged. */
    Store open() throws IOException {
        boolean damaged = directory.isSuspect() && !isWhole();
        if (!damaged) {
            try {
                return Store.open(directory.store(), options);
            } catch (FaultException fault) {
                if (!fault.isDamage()) {
                    throw fault;
                }
                LOG.error("the live store is damaged: {}", fault.getMessage());
            }
        }
        FileTrees.delete(directory.damagedStore());
        Files.move(directory.store(), directory.damagedStore(), StandardCopyOption.ATOMIC_MOVE);
        return Store.open(directory.store(), options);
    }

    private boolean isWhole() throws IOException {
        if (!Files.exists(directory.store())) {
            directory.trust();
            return true;
        }
        LOG.warn("the store may be damaged: reading all of it");
        try {
            Inspection.verify(Inspection.live(directory.store()));
            directory.trust();
            LOG.warn("the store is whole");
            return true;
        } catch (FaultException fault) {
            LOG.error("the live store is damaged: {}", fault.getMessage());
            return false;
        }
    }

    /**
     * Advances a store that is empty or behind the newest checkpoint to a position that the log continues from.
     *
     * @throws StartRefused if no source has the required data
     */
    void bring(Store store, LogFiles log) throws IOException, StartRefused {
        List<Checkpoint> bad = new ArrayList<>();
        long needed = needed(log);
        Checkpoint good = own(bad, needed);
        if (good != null) {
            setAside(bad);
            LOG.warn("the live store is at {}: going on from the checkpoint {}", store.position(), good.claim());
            store.install(good.files());
        } else if (needed > store.position().index()) {
            fetch(store, needed, bad);
        } else {
            setAside(bad);
            LOG.warn(
                    "no checkpoint can be used: replaying the log from entry {}",
                    store.position().index() + 1);
        }
        FileTrees.delete(directory.damagedStore());
        directory.trust();
    }

    /**
     * The minimum checkpoint index that the log can continue from. An empty log ends at its newest checkpoint and must
     * not move back, because this peer has acknowledged everything up to there.
     */
    private long needed(LogFiles log) throws IOException, StartRefused {
        long logStart = log.exists() ? log.firstIndex() : 0;
        if (logStart > 0) {
            return logStart - 1;
        }
        long claimed = 0;
        try (Stream<Path> all = Files.list(directory.checkpoints())) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Matcher name = CLAIMED.matcher(path.getFileName().toString());
                claimed = name.matches() ? Math.max(claimed, Long.parseLong(name.group(1))) : claimed;
            }
        }
        if (claimed == 0) {
            throw new StartRefused(
                    "the store is damaged, and neither a log nor a checkpoint tells how far this peer was. "
                            + directory.remedy());
        }
        return claimed;
    }

    private @Nullable Checkpoint own(List<Checkpoint> bad, long needed) throws IOException {
        for (Checkpoint checkpoint : checkpoints.list()) {
            try {
                if (checkpoint.claim().index() >= needed) {
                    checkpoints.verify(checkpoint);
                    return checkpoint;
                }
            } catch (CorruptCheckpointException e) {
                LOG.error("the checkpoint {} is damaged: {}", checkpoint.claim(), e.getMessage());
                bad.add(checkpoint);
            }
        }
        return null;
    }

    private void fetch(Store store, long needed, List<Checkpoint> bad) throws IOException, StartRefused {
        LOG.warn("no file here brings the store to entry {}: fetching what is missing from another peer", needed);
        try {
            others.fetch(needed, checkpoints, directory.incoming());
        } catch (IOException e) {
            throw new StartRefused(
                    "the store is damaged, no checkpoint here can take its place, and " + e.getMessage()
                            + ". Start the other peers, then this one again; do the following only if that does not help. "
                            + directory.remedy(),
                    e);
        }
        // Only after the fetch, which reuses their intact files.
        setAside(bad);
        Checkpoint fetched = checkpoints.adoptIfFinished(directory.incoming());
        if (fetched == null) {
            throw new IOException("what was fetched is older than what is here");
        }
        store.install(fetched.files());
        LOG.warn("the store is whole again: mended with the checkpoint {} of another peer", fetched.claim());
    }

    private void setAside(List<Checkpoint> bad) throws IOException {
        for (Checkpoint checkpoint : bad) {
            checkpoints.setAside(checkpoint);
        }
    }

    /** Another peer's checkpoint, for a peer whose own files are damaged. */
    @FunctionalInterface
    public interface Supply {
        /**
         * Fetches and verifies a checkpoint. Blocks.
         *
         * @param minIndex the minimum index that the local log can continue from
         * @param lenders local checkpoints whose intact files need not be fetched
         * @param folder destination of the finished checkpoint
         * @throws IOException if no peer has one or none responds
         */
        void fetch(long minIndex, Checkpoints lenders, Path folder) throws IOException;
    }
}
