package io.cairn.log.bootstrap;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.log.StartRefusedException;
import io.cairn.log.bootstrap.Identity.Phase;
import io.cairn.log.bootstrap.Introductions.Round;
import io.cairn.log.bootstrap.RestoredFounders.Candidate;
import io.cairn.log.proto.HelloResponse;
import io.cairn.log.proto.InitialMember;
import io.cairn.log.proto.RestoredCluster;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.SnapshotStore;
import io.cairn.statemachine.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Founds a cluster from restored directories. Its ids and its first revision are decided here rather than by the
 * restore: members that are restored on separate machines must agree on them, yet no two restores may share them.
 */
public final class RestoredFounding implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredFounding.class);

    private final DataDirectory directory;
    private final SnapshotStore snapshots;
    private final StoreOptions options;
    private final Start start;

    /** Null unless the directory was waiting for its cluster when this peer started. */
    private final @Nullable RestoredData data;

    /** Null unless this directory has founded a cluster from restored data. */
    private volatile @Nullable RestoredCluster adopted;

    private boolean closed;

    /** Makes a snapshot the state of this peer, before its log exists. */
    @FunctionalInterface
    public interface Start {
        void from(Snapshot snapshot) throws IOException;
    }

    public RestoredFounding(DataDirectory directory, SnapshotStore snapshots, StoreOptions options, Start start)
            throws IOException {
        this.directory = directory;
        this.snapshots = snapshots;
        this.options = options;
        this.start = start;
        boolean seeded = directory.identity().phase() == Phase.SEEDED;
        this.data = seeded ? description() : null;
        this.adopted = seeded ? null : readAdopted();
    }

    private RestoredData description() throws IOException {
        try {
            return directory.restored().description();
        } catch (IOException e) {
            throw new IOException(
                    "the restored data in " + directory.restored().path() + " is damaged (" + e.getMessage()
                            + "); repeat the restore into an empty directory",
                    e);
        }
    }

    /** Only founders that are late need it from here, so a damaged file must not keep this peer from starting. */
    private @Nullable RestoredCluster readAdopted() throws IOException {
        if (!Files.exists(directory.founding())) {
            return null;
        }
        try {
            return RestoredCluster.parseFrom(Files.readAllBytes(directory.founding()));
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("ignoring {}, which is damaged", directory.founding());
            return null;
        }
    }

    /** Adds what other founders need to know. Thread-safe. */
    void describe(HelloResponse.Builder hello) {
        hello.setClockMillis(System.currentTimeMillis());
        RestoredCluster cluster = adopted;
        if (cluster != null) {
            hello.setRestoredCluster(cluster);
        }
        if (data != null) {
            hello.setRestoredData(ByteString.copyFrom(data.encode()));
        }
    }

    /**
     * Blocks until the directory belongs to a cluster, and the peer has its state.
     *
     * @throws StartRefusedException if the other members have a cluster without this directory
     */
    void run(InitialMember me, Introductions introductions, Consumer<String> waitingFor)
            throws IOException, StartRefusedException, InterruptedException {
        RestoredData own = Objects.requireNonNull(data, "only a restored directory founds this way");
        while (true) {
            Round round = introductions.ask(own.options().members());
            Optional<RestoredCluster> proposed = proposalWith(me, round);
            if (proposed.isPresent()) {
                adopt(proposed.get());
                return;
            }
            refuseRunningCluster(me, own, round);
            String obstacle = absence(round).orElse(null);
            if (obstacle == null) {
                RestoredFounders founders = new RestoredFounders(own, candidates(me, own, round));
                if (founders.decider().equals(Optional.of(me.getName()))) {
                    adopt(propose(founders));
                    return;
                }
                obstacle = founders.decider()
                        .map(decider -> decider + " to found the cluster")
                        .orElse(
                                "a majority with this peer's data: " + founders.differences()
                                        + ". Stop all members, then restore one backup, by its name and with the same flags, on each");
            }
            waitingFor.accept(obstacle);
            introductions.pause(obstacle);
        }
    }

    private Optional<RestoredCluster> proposalWith(InitialMember me, Round round) {
        return round.answers().values().stream()
                .filter(answer -> answer.getClusterId() == clusterId(answer.getRestoredCluster()))
                .map(HelloResponse::getRestoredCluster)
                .filter(cluster -> Founding.includes(cluster.getFoundersList(), me))
                .findFirst();
    }

    private long clusterId(RestoredCluster cluster) {
        return Founding.clusterId(cluster, directory.identity().token());
    }

    /** Why not all members are there to found a cluster; empty if they are. */
    private static Optional<String> absence(Round round) {
        if (!round.silent().isEmpty()) {
            return Optional.of(round.waitingForSilent() + ". To do without a member, repeat the restore without it");
        }
        return round.answers().values().stream()
                .filter(answer -> answer.getClusterId() != 0)
                .findFirst()
                .map(answer -> answer.getMe().getName() + ", which belongs to cluster "
                        + Long.toHexString(answer.getClusterId()));
    }

    /** Joining instead would undo a restore without a word, if its members were replaced one at a time. */
    private void refuseRunningCluster(InitialMember me, RestoredData own, Round round)
            throws IOException, StartRefusedException {
        // Only a founder can say which data its cluster began with.
        Optional<HelloResponse> running = round.answers().values().stream()
                .filter(HelloResponse::getStarted)
                .filter(answer -> answer.getMembersList().stream().noneMatch(m -> m.getId() == me.getId()))
                .max(Comparator.comparing(HelloResponse::hasRestoredCluster));
        if (running.isPresent()) {
            HelloResponse answer = running.get();
            throw new StartRefusedException("this directory was restored and can only found a new cluster, but "
                    + answer.getMe().getName() + " already runs cluster " + Long.toHexString(answer.getClusterId())
                    + difference(own, answer)
                    + ". To join that cluster, run `" + Remedy.resetCommand(directory.path())
                    + "` with its --endpoints, and start this peer with its --initial-cluster and token. To replace it, stop all its members, then"
                    + " start each on a directory that was restored like this one and has not run yet");
        }
    }

    private String difference(RestoredData own, HelloResponse answer) throws IOException {
        if (answer.getClusterId() != clusterId(answer.getRestoredCluster())) {
            return "";
        }
        RestoredData theirs =
                RestoredData.decode(answer.getRestoredCluster().getData().toByteArray());
        return theirs.matches(own)
                ? ", from an earlier restore of the same data"
                : ", which began with " + theirs.contrast(own) + "; this directory has " + own.contrast(theirs);
    }

    private static List<Candidate> candidates(InitialMember me, RestoredData own, Round round) throws IOException {
        List<Candidate> all = new ArrayList<>();
        for (String name : own.options().members().keySet()) {
            all.add(
                    name.equals(me.getName())
                            ? new Candidate(name, me.getId(), own, System.currentTimeMillis())
                            : candidate(round.answers().get(name)));
        }
        return all;
    }

    private static Candidate candidate(HelloResponse answer) throws IOException {
        ByteString data = answer.getRestoredData();
        return new Candidate(
                answer.getMe().getName(),
                answer.getMe().getId(),
                data.isEmpty() ? null : RestoredData.decode(data.toByteArray()),
                answer.getClockMillis());
    }

    private static RestoredCluster propose(RestoredFounders founders) {
        if (founders.clockIsBehind()) {
            LOG.warn(
                    "the members' clocks are behind the revisions in the backups. If another restore was made since the"
                            + " newest backup, its revisions may be used again");
        }
        return founders.propose(Founding::randomId);
    }

    /** The identity is the commit point; what precedes it is discarded at the next start. */
    private synchronized void adopt(RestoredCluster cluster) throws IOException, InterruptedException {
        if (closed) {
            throw new InterruptedException();
        }
        long clusterId = clusterId(cluster);
        Snapshot snapshot = directory.restored().snapshot(cluster, clusterId, snapshots, options);
        Files.write(
                directory.founding(), cluster.toByteArray(), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        directory.adopt(clusterId, Founding.participants(cluster.getFoundersList()));
        CrashPoint.FOUNDERS_ADOPTED.reached();
        adopted = cluster;
        start.from(snapshot);
        directory.restored().delete();
        LOG.info(
                "founding cluster {} at revision {}, from {}",
                Long.toHexString(clusterId),
                cluster.getFirstRevision(),
                RestoredData.decode(cluster.getData().toByteArray()).contents());
    }

    /** Waits for a founding in progress, which uses the store and the directory. Interrupt its thread first. */
    @Override
    public synchronized void close() {
        closed = true;
    }
}
