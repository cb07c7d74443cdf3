package io.cairn.consensus.ratis;

import io.cairn.common.concurrent.TimerScheduler;
import io.cairn.consensus.raft.CatchUpCosts;
import io.cairn.consensus.raft.CommitListener;
import io.cairn.consensus.raft.PurgeLimit;
import io.cairn.consensus.raft.SnapshotInstaller;
import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.store.batch.Entry;
import io.cairn.store.command.Batch;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Records what a Raft log delivers, so that a test can inspect it. */
public class Delivered implements CommitListener, SnapshotInstaller {
    final BlockingQueue<Batch> batches = new LinkedBlockingQueue<>();
    public final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
    final PurgeLimit purgeLimit = new PurgeLimit(EntryId.START);

    /** Whether the Raft log may purge all delivered entries at its next check. */
    volatile boolean purgeable;

    /** The peer that accepts no entries; 0 for none. */
    volatile long paused;

    volatile EntryId last = EntryId.START;

    /** Creates a server that delivers its entries to this object, but does not start it. */
    public final RatisServer raft(RatisServer.Options options, long cluster, Configuration members) throws IOException {
        return new RatisServer(options, connections(), cluster, members, new TermDurability(this::failed));
    }

    /** Connects a new Raft log to this consumer, and echoes all non-Raft calls. */
    final RatisServer.Connections connections() {
        return new RatisServer.Connections(
                new RatisLog(),
                this,
                this,
                CompletableFuture::completedFuture,
                peer -> peer == paused,
                CatchUpCosts.PREFER_LOG,
                new TimerScheduler());
    }

    @Override
    public EntryId delivered() {
        return last;
    }

    @Override
    public PurgeLimit purgeLimit() {
        if (purgeable) {
            purgeLimit.raise(last);
        }
        return purgeLimit;
    }

    @Override
    public void installed() {
        // No test waits for this event.
    }

    @Override
    public void apply(EntryId entryId, Entry entry, int bytes) {
        last = entryId;
        batches.addAll(entry.batches());
    }

    @Override
    public void configuration(EntryId entryId, Configuration configuration) {
        last = entryId;
    }

    @Override
    public void advance(EntryId entryId) {
        last = entryId;
    }

    @Override
    public void install() throws IOException {
        throw new AssertionError("nobody installs anything here");
    }

    @Override
    public CompletableFuture<@Nullable EntryId> fetch(long leader, EntryId first, Configuration members) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void leadershipChanged() {
        // No test waits for this event.
    }

    @Override
    public void failed(String what, Throwable cause) {
        failures.add(what);
    }
}
