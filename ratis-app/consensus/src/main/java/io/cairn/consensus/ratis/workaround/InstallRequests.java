package io.cairn.consensus.ratis.workaround;

import io.cairn.consensus.raft.PurgeLimit;
import io.cairn.consensus.raft.SnapshotInstaller;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;

/**
 * Handles the install requests of a leader whose Raft log no longer has the entries that this peer needs. The first
 * request starts the fetch of a snapshot, and the leader repeats it until the snapshot is installed. Ratis never sees
 * these requests, because its own install keeps entries that the snapshot contradicts, and loses the snapshot's
 * configuration. Indexes are in Ratis' numbering.
 */
public final class InstallRequests {
    private record Fetch(long term, CompletableFuture<@Nullable EntryId> result) {}

    private final PurgeLimit purgeLimit;
    private final SnapshotInstaller installer;
    private final CheckedRunnable<IOException> install;
    private final AtomicReference<@Nullable Fetch> pending = new AtomicReference<>();

    /** @param install closes the log, installs the snapshot, and opens the log again */
    public InstallRequests(PurgeLimit purgeLimit, SnapshotInstaller installer, CheckedRunnable<IOException> install) {
        this.purgeLimit = purgeLimit;
        this.installer = installer;
        this.install = install;
    }

    /**
     * Handles a request from this peer's leader. It must not run concurrently with another request or an append. Blocks
     * during an install.
     */
    public InstallSnapshotReplyProto handle(InstallSnapshotRequestProto request) throws IOException {
        return InstallSnapshotReplyProto.newBuilder()
                .setResult(advance(request))
                .setTerm(request.getLeaderTerm())
                .setSnapshotIndex(purgeLimit.reported().index() - 1)
                .build();
    }

    private InstallSnapshotResult advance(InstallSnapshotRequestProto request) throws IOException {
        EntryId first =
                RaftIds.entryId(TermIndex.valueOf(request.getNotification().getFirstAvailableTermIndex()));
        long own = purgeLimit.reported().index();
        if (own > 0 && own + 1 >= first.index()) {
            abandon(pending.get());
            return InstallSnapshotResult.ALREADY_INSTALLED;
        }
        Fetch fetch = fetchFor(request, first);
        if (!fetch.result.isDone() || fetch.result.isCompletedExceptionally()) {
            return InstallSnapshotResult.IN_PROGRESS;
        }
        pending.set(null);
        if (fetch.result.join() == null) {
            return InstallSnapshotResult.SNAPSHOT_UNAVAILABLE;
        }
        install.run();
        return InstallSnapshotResult.SNAPSHOT_INSTALLED;
    }

    private Fetch fetchFor(InstallSnapshotRequestProto request, EntryId first) {
        Fetch fetch = pending.get();
        if (fetch != null && fetch.term == request.getLeaderTerm() && !fetch.result.isCompletedExceptionally()) {
            return fetch;
        }
        abandon(fetch);
        long leader = RaftIds.id(RaftPeerId.valueOf(request.getServerRequest().getRequestorId()));
        Configuration members = RaftIds.configuration(
                request.getLastRaftConfigurationLogEntryProto().getConfigurationEntry());
        Fetch begun = new Fetch(request.getLeaderTerm(), installer.fetch(leader, first, members));
        pending.set(begun);
        return begun;
    }

    /** Cancels a fetch for an earlier leader, because the new leader may still have the entries. Thread-safe. */
    public void leaderChanged(long term) {
        abandonUpTo(term - 1);
    }

    /**
     * Cancels a fetch for this or an earlier term, because a leader that sends entries no longer waits for the
     * snapshot. Thread-safe.
     */
    void entriesReceived(long term) {
        abandonUpTo(term);
    }

    private void abandonUpTo(long term) {
        Fetch fetch = pending.get();
        if (fetch != null && fetch.term <= term) {
            abandon(fetch);
        }
    }

    private void abandon(@Nullable Fetch fetch) {
        if (fetch != null && pending.compareAndSet(fetch, null)) {
            fetch.result.completeExceptionally(new IOException("the leader no longer requests this snapshot"));
        }
    }
}
