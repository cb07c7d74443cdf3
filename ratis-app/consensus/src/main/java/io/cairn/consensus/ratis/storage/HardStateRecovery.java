package io.cairn.consensus.ratis.storage;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.ratis.storage.HardStateFile.CorruptHardStateException;
import io.cairn.consensus.ratis.storage.HardStateFile.HardState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the term and vote before Ratis starts. Cairn writes its checksummed copy ({@link HardStateFile}) after
 * Ratis' file, and before it sends the term or the vote to another peer. The copy therefore takes precedence if the two
 * files differ. A newer value in Ratis' file was never sent, and an older value means that data was lost. Only Raft log
 * entries can have a later term than the copy. They come from a leader that has not received a response yet, and this
 * peer has cast no vote in that term.
 */
record HardStateRecovery(HardStateFile files, RaftLogFiles raftLog) {
    private static final Logger LOG = LoggerFactory.getLogger(HardStateRecovery.class);

    /**
     * Makes Ratis' file and the copy consistent.
     *
     * @param storeTerm term of the last entry in the store
     * @throws CorruptHardStateException if neither file is readable, so the term and vote are unknown
     */
    void recover(long storeTerm) throws IOException {
        HardState written = null;
        CorruptHardStateException corruption = null;
        try {
            written = files.written();
        } catch (CorruptHardStateException e) {
            corruption = e;
        }
        Optional<HardState> copied = Optional.empty();
        try {
            copied = files.copied();
        } catch (CorruptHardStateException e) {
            LOG.warn("{}; rewriting it", e.getMessage());
        }
        if (copied.isPresent()) {
            restore(copied.get(), written, storeTerm);
        } else if (corruption != null) {
            throw corruption;
        } else if (written != null) {
            files.copy(written);
            DurableFiles.sync(files.directory());
        }
    }

    private void restore(HardState copied, @Nullable HardState written, long storeTerm) throws IOException {
        if (copied.equals(written)) {
            return;
        }
        long seen =
                Math.max(storeTerm, raftLog.read(Long.MAX_VALUE, null).last().term());
        HardState restored = seen > copied.term() ? new HardState(seen, "") : copied;
        if (!restored.equals(written)) {
            Path file = files.directory().resolve(HardStateFile.RATIS);
            if (written != null && isAhead(written, restored)) {
                // This can also happen after a clean shutdown, because Ratis runs until the process exits.
                LOG.info("{} holds {}, which was never sent to another peer: restoring {}", file, written, restored);
            } else {
                LOG.warn(
                        "{} holds {}, which is corrupt: restoring {}",
                        file,
                        written == null ? "unreadable data" : written,
                        restored);
            }
            files.write(restored);
        }
    }

    private static boolean isAhead(HardState state, HardState other) {
        return state.term() > other.term()
                || (state.term() == other.term() && other.vote().isEmpty());
    }
}
