package io.cairn.consensus.ratis.storage;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.ratis.storage.HardStateFile.HardState;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes terms and votes durable before they are sent. Ratis renames its metadata file into place without fsyncing the
 * directory, so a power loss can restore the old vote and let a peer vote twice in a term. Messages of term T wait
 * here, once per term, until the file holds at least T and the directory is fsynced. A granted vote waits every time,
 * because it may be written after its term. A checksummed copy ({@link HardStateFile}) is also written, so the copy
 * covers everything ever sent.
 */
public final class TermDurability {
    private static final long POLL_MILLIS = 1;

    /**
     * The maximum number of polls, a millisecond apart, that wait for Ratis to write a term. Ratis raises the term in
     * memory and persists it within one fsync, which can take seconds on a busy disk. The limit counts polls rather
     * than time, so that it does not expire while the host is paused and Ratis cannot write.
     */
    private static final int POLLS_MAX = 30_000;

    /** Makes renames in a directory survive a power loss. */
    public interface Sync {
        void of(Path directory) throws IOException;
    }

    private final BiConsumer<String, Throwable> failed;
    private final Sync sync;
    private volatile @Nullable Path directory;
    private volatile boolean open;
    private volatile long durable;

    /** The contents of the staged copy, if {@link #prepareVote} has written and fsynced it. */
    private @Nullable HardState staged;

    /** @param failed stops the process */
    public TermDurability(BiConsumer<String, Throwable> failed) {
        this(failed, DurableFiles::sync);
    }

    public TermDurability(BiConsumer<String, Throwable> failed, Sync sync) {
        this.failed = failed;
        this.sync = sync;
    }

    /**
     * Sets the directory with the term and vote. No term is sent until it is set.
     *
     * @param current Ratis' "current" directory of the group
     */
    public void watch(Path current) {
        directory = current;
    }

    /** Returns the function that fsyncs Ratis' directory. */
    public Sync sync() {
        return sync;
    }

    /** Allows outgoing Raft messages. */
    public void open() {
        open = true;
    }

    /** Rejects Raft messages until the next {@link #open}. */
    public void close() {
        open = false;
    }

    public boolean isOpen() {
        return open;
    }

    public boolean isDurable(long term) {
        return term <= durable;
    }

    /** Blocks until the term is durable. Stops the process if that fails. */
    public void ensure(long term) {
        if (term > durable) {
            makeDurable(term, false);
        }
    }

    /**
     * Stages the copy for a vote that this peer will probably cast, which saves one fsync if it does. This promises
     * nothing, and the peer may still vote differently. Blocks for the disk.
     *
     * @return whether the copy is staged
     */
    public synchronized boolean prepareVote(HardState vote) {
        Path current = directory;
        if (current != null && open && vote.term() > durable && !vote.equals(staged)) {
            try {
                new HardStateFile(current).stageCopy(vote);
                staged = vote;
            } catch (IOException e) {
                // The vote itself writes the file again, and stops the process if the disk still fails.
                staged = null;
            }
        }
        return vote.equals(staged);
    }

    /** Like {@link #ensure}, for a vote, which may rewrite the file in a term that is already durable. */
    public void ensureVote(long term) {
        makeDurable(term, true);
    }

    /**
     * Like {@link #ensure}, for a sole voter, which becomes leader without requesting votes. Its term is already
     * written, and the term's first entry may be sent to non-voters.
     *
     * @param term the leader's term, or 0 if unknown
     */
    public void ensureOwn(long term) {
        if (term != 0 && term <= durable) {
            return;
        }
        // Ratis stops an election by interrupting its thread, even after a win.
        boolean interrupted = Thread.interrupted();
        try {
            Path current = Objects.requireNonNull(directory);
            makeDurable(current, new HardStateFile(current).written().term(), false);
        } catch (IOException e) {
            failed.accept("write of the term", e);
            throw new FaultException("own term is not durable", e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void makeDurable(long term, boolean vote) {
        Path current = directory;
        if (current == null || !open) {
            throw new IllegalStateException("this peer takes no part in a cluster yet");
        }
        makeDurable(current, term, vote);
    }

    private synchronized void makeDurable(Path current, long term, boolean vote) {
        if (term <= durable && !vote) {
            return;
        }
        try {
            HardStateFile files = new HardStateFile(current);
            HardState written = files.written();
            // An election that has been stopped can still write its older term. The copy must never revert to that
            // term.
            for (int polls = 1; written.term() < Math.max(term, durable); polls++) {
                if (polls > POLLS_MAX) {
                    throw new IOException("term " + term + " was not written within " + POLLS_MAX + " ms");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                written = files.written();
            }
            CrashPoint.TERM_WRITTEN.reached();
            replaceCopy(files, written);
            sync.of(current);
            CrashPoint.TERM_DURABLE.reached();
            durable = written.term();
        } catch (InterruptedException | ClosedByInterruptException e) {
            // Not an error: Ratis interrupts an election that another peer has won. The message is not sent.
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted before term " + term + " was durable", e);
        } catch (IOException e) {
            failed.accept("write of the term", e);
            throw new FaultException("term " + term + " is not durable", e);
        }
    }

    private void replaceCopy(HardStateFile files, HardState state) throws IOException {
        // Installing a snapshot can replace the directory, and with it the staged copy.
        boolean prepared = state.equals(staged) && files.hasStagedCopy();
        staged = null;
        if (!prepared) {
            files.stageCopy(state);
        }
        files.publishCopy();
    }
}
