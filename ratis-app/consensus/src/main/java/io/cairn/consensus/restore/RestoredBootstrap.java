package io.cairn.consensus.restore;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.bootstrap.BackupBootstrap;
import io.cairn.consensus.bootstrap.InitialCluster;
import io.cairn.consensus.bootstrap.MemberDiscovery;
import io.cairn.consensus.bootstrap.MemberDiscovery.Round;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.directory.Identity.Phase;
import io.cairn.consensus.directory.RecoveryAdvice;
import io.cairn.consensus.restore.RestoredInitialMembers.Candidate;
import io.cairn.protocol.HelloResponse;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.RestoredCluster;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps a cluster from restored directories. The cluster's ids and its first revision are decided here and not by
 * the restore. Members that are restored on separate machines must agree on these values, but no two restores may share
 * them.
 */
public final class RestoredBootstrap implements BackupBootstrap, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredBootstrap.class);

    /**
     * How long closing waits for a bootstrap in progress. A bootstrap only links files and flushes a few rows, so it
     * takes longer than this only on a stalled disk.
     */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final DataDirectory directory;
    private final RestoredStore restored;
    private final SnapshotStore snapshots;
    private final Start start;
    private final Clock clock;
    private final Lock bootstrapLock = new ReentrantLock();

    /** The restored data. Null unless the directory was waiting for its cluster when this peer started. */
    private final @Nullable RestoredData data;

    /**
     * The values that the initial members agreed on. Null unless this directory has bootstrapped a cluster from
     * restored data.
     */
    private volatile @Nullable RestoredCluster accepted;

    private volatile boolean closed;

    /** Makes a snapshot the state of this peer, before its Raft log exists. */
    @FunctionalInterface
    public interface Start {
        void from(Snapshot snapshot) throws IOException;
    }

    public RestoredBootstrap(DataDirectory directory, SnapshotStore snapshots, Start start, Clock clock)
            throws IOException {
        this.directory = directory;
        this.restored = new RestoredStore(directory.path());
        this.snapshots = snapshots;
        this.start = start;
        this.clock = clock;
        boolean seeded = directory.identity().phase() == Phase.SEEDED;
        this.data = seeded ? description() : null;
        this.accepted = seeded ? null : readAccepted();
    }

    private RestoredData description() throws IOException {
        try {
            return restored.description();
        } catch (IOException e) {
            throw new IOException(
                    "the restored data in " + restored.path() + " is corrupt (" + e.getMessage()
                            + "); repeat the restore into an empty directory",
                    e);
        }
    }

    /**
     * Reads the stored agreement of the initial members. Only initial members that start late need it, so a corrupt
     * file must not keep this peer from starting.
     */
    private @Nullable RestoredCluster readAccepted() throws IOException {
        if (!Files.exists(directory.initialCluster())) {
            return null;
        }
        try {
            return RestoredCluster.parseFrom(Files.readAllBytes(directory.initialCluster()));
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("ignoring {}, which is corrupt", directory.initialCluster());
            return null;
        }
    }

    @Override
    public void describe(HelloResponse.Builder hello) {
        hello.setClockMillis(clock.currentTimeMillis());
        RestoredCluster cluster = accepted;
        if (cluster != null) {
            hello.setRestoredCluster(cluster);
        }
        if (data != null) {
            hello.setRestoredData(ByteString.copyFrom(data.encode()));
        }
    }

    @Override
    public void run(InitialMember self, MemberDiscovery discovery, Consumer<String> waitingFor)
            throws IOException, StartRefusedException, InterruptedException {
        RestoredData local = Objects.requireNonNull(data, "only a restored directory bootstraps this way");
        while (true) {
            Round round = discovery.query(local.options().members());
            Optional<RestoredCluster> proposed = proposalWith(self, round);
            if (proposed.isPresent()) {
                acceptInitialMembers(proposed.get());
                return;
            }
            requireNoRunningCluster(self, local, round);
            String reason = absence(round).orElse(null);
            if (reason == null) {
                RestoredInitialMembers initialMembers =
                        new RestoredInitialMembers(local, candidates(self, local, round));
                if (initialMembers.coordinator().equals(Optional.of(self.getName()))) {
                    acceptInitialMembers(propose(initialMembers));
                    return;
                }
                reason = initialMembers
                        .coordinator()
                        .map(coordinator -> coordinator + " to bootstrap the cluster")
                        .orElse("a majority with this peer's data: " + initialMembers.differences()
                                + ". Stop all members, then restore one backup, by its name and with the same"
                                + " flags, on each");
            }
            waitingFor.accept(reason);
            discovery.pause(reason);
        }
    }

    private Optional<RestoredCluster> proposalWith(InitialMember self, Round round) {
        return round.responses().values().stream()
                .filter(response -> response.getClusterId() == clusterId(response.getRestoredCluster()))
                .map(HelloResponse::getRestoredCluster)
                .filter(cluster -> InitialCluster.includes(cluster.getFoundersList(), self))
                .findFirst();
    }

    private long clusterId(RestoredCluster cluster) {
        return InitialCluster.clusterId(cluster, directory.identity().token());
    }

    /** Describes the members that are not available to bootstrap a cluster; empty if all are available. */
    private static Optional<String> absence(Round round) {
        if (!round.silent().isEmpty()) {
            return Optional.of(round.waitingForSilent() + ". To exclude a member, repeat the restore without it");
        }
        return round.responses().values().stream()
                .filter(response -> response.getClusterId() != 0)
                .findFirst()
                .map(response -> response.getMe().getName() + ", which belongs to cluster "
                        + Long.toHexString(response.getClusterId()));
    }

    /**
     * Fails the startup if a cluster is already running without this directory. If this peer joined that cluster, it
     * would discard its restored data. An operator who restored the members one at a time would then silently end up
     * with the old data.
     */
    private void requireNoRunningCluster(InitialMember self, RestoredData local, Round round)
            throws IOException, StartRefusedException {
        // Only an initial member can report which data its cluster began with, so its response is preferred.
        Optional<HelloResponse> running = round.responses().values().stream()
                .filter(HelloResponse::getStarted)
                .filter(response -> response.getMembersList().stream().noneMatch(m -> m.getId() == self.getId()))
                .max(Comparator.comparing(HelloResponse::hasRestoredCluster));
        if (running.isPresent()) {
            HelloResponse response = running.get();
            throw new StartRefusedException("this directory was restored and can only bootstrap a new cluster, but "
                    + response.getMe().getName() + " already runs cluster " + Long.toHexString(response.getClusterId())
                    + difference(local, response)
                    + ". To join that cluster, run `" + RecoveryAdvice.resetCommand(directory.path())
                    + "` with its --endpoints, and start this peer with its --initial-cluster and token. To replace"
                    + " it, stop all its members, then start each on a directory that was restored like this one and"
                    + " has not run yet");
        }
    }

    private String difference(RestoredData local, HelloResponse response) throws IOException {
        if (response.getClusterId() != clusterId(response.getRestoredCluster())) {
            return "";
        }
        RestoredData theirs =
                RestoredData.decode(response.getRestoredCluster().getData().toByteArray());
        return theirs.matches(local)
                ? ", from an earlier restore of the same data"
                : ", which began with " + theirs.contrast(local) + "; this directory has " + local.contrast(theirs);
    }

    private List<Candidate> candidates(InitialMember self, RestoredData local, Round round) throws IOException {
        List<Candidate> all = new ArrayList<>();
        for (String name : local.options().members().keySet()) {
            all.add(
                    name.equals(self.getName())
                            ? new Candidate(name, self.getId(), local, clock.currentTimeMillis())
                            : candidate(round.from(name)));
        }
        return all;
    }

    private static Candidate candidate(HelloResponse response) throws IOException {
        ByteString data = response.getRestoredData();
        return new Candidate(
                response.getMe().getName(),
                response.getMe().getId(),
                data.isEmpty() ? null : RestoredData.decode(data.toByteArray()),
                response.getClockMillis());
    }

    private static RestoredCluster propose(RestoredInitialMembers initialMembers) {
        if (initialMembers.clockIsBehind()) {
            LOG.warn(
                    "the members' clocks are behind the revisions in the backups. If another restore was made since the"
                            + " newest backup, its revisions may be used again");
        }
        return initialMembers.propose(Identity::randomId);
    }

    private void acceptInitialMembers(RestoredCluster cluster) throws IOException, InterruptedException {
        bootstrapLock.lock();
        try {
            bootstrap(cluster);
        } finally {
            bootstrapLock.unlock();
        }
    }

    private void requireOpen() throws InterruptedException {
        if (closed) {
            throw new InterruptedException();
        }
    }

    /**
     * Bootstraps the cluster. Writing the identity is the commit point. After a crash before that point, the next
     * startup discards the partial results.
     */
    private void bootstrap(RestoredCluster cluster) throws IOException, InterruptedException {
        requireOpen();
        long clusterId = clusterId(cluster);
        Snapshot snapshot = restored.snapshot(cluster, clusterId, snapshots);
        requireOpen();
        DurableFiles.writeNew(directory.initialCluster(), cluster.toByteArray());
        directory.acceptInitialMembers(clusterId, InitialCluster.participants(cluster.getFoundersList()));
        CrashPoint.INITIAL_MEMBERS_RECORDED.reached();
        accepted = cluster;
        requireOpen();
        start.from(snapshot);
        restored.delete();
        LOG.info(
                "bootstrapping cluster {} at revision {}, from {}",
                Long.toHexString(clusterId),
                cluster.getFirstRevision(),
                RestoredData.decode(cluster.getData().toByteArray()).contents());
    }

    /**
     * Waits, with a timeout, for a bootstrap in progress, which uses the store and the directory. Interrupt its thread
     * first. An abandoned bootstrap stops before its next step, and the next startup repeats or completes it.
     */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    void close(Duration timeout) {
        closed = true;
        try {
            if (bootstrapLock.tryLock() || bootstrapLock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                bootstrapLock.unlock();
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        LOG.warn("closing while the restored cluster is still being created");
    }
}
