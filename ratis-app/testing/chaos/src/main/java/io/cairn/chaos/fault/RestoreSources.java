package io.cairn.chaos.fault;

import com.google.gson.JsonObject;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.etcd.SnapshotRequest;
import io.cairn.api.etcd.SnapshotResponse;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.CommandLine;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.common.snapshot.Manifest;
import io.cairn.testkit.Await;
import io.cairn.testkit.Shell;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** Copies the state of a cluster under load, so that a {@link Disaster} can restore it. Not thread-safe. */
final class RestoreSources {
    private static final Duration TIMEOUT = ClusterUnderTest.READY_TIMEOUT;
    private static final String RECOVER = "recover commit";

    private final FaultContext context;
    private final Path directory;
    private final List<Copy> saved = new ArrayList<>();

    /**
     * Whether all backups share a lineage. A snapshot file does not identify its cluster, so backups from before and
     * after a restore from such a file look unrelated.
     */
    private boolean lineageKnown = true;

    /**
     * A backup, a snapshot file or a surviving directory. It holds the state at one revision, which may be known only
     * within bounds.
     *
     * @param command the words of the command that creates data directories from the copy
     * @param taken a time at which the source cluster was running
     */
    record Copy(String command, Path path, long taken, long revisionMin, long revisionMax) {
        boolean isSurvivor() {
            return command.equals(RECOVER);
        }
    }

    RestoreSources(FaultContext context) {
        this.context = context;
        try {
            this.directory = Files.createTempDirectory(context.cluster().directory(), "disaster-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs {@code cairn backup save} against any peer. All backups share one location. */
    Copy save() {
        Copy copy = take("a backup is saved", () -> {
            try {
                JsonObject output = context.cluster().cli().json(context.peer(Target.ANY), "backup save", location());
                long revision = output.get("revision").getAsLong();
                return Optional.of(backup(Path.of(output.get("path").getAsString()), revision, revision));
            } catch (CommandLine.Failed e) {
                // A peer rejects the backup if compactions keep overtaking its snapshots.
                context.log("retrying: " + e.getMessage());
                return Optional.empty();
            }
        });
        saved.add(copy);
        takeOver(copy.path());
        return copy;
    }

    /** Confirms that the backup's cluster is no test copy, so that a restore may choose it. */
    private void takeOver(Path backup) {
        try {
            long cluster = Manifest.read(backup.resolve(Manifest.NAME)).info().clusterId();
            context.cluster().cli().run("backup take-over", List.of(location(), Long.toHexString(cluster)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path location() {
        return directory.resolve("backups");
    }

    private static Copy backup(Path path, long revisionMin, long revisionMax) {
        return new Copy("backup restore", path, System.nanoTime(), revisionMin, revisionMax);
    }

    Copy oldest() {
        return saved.get(0);
    }

    /** Returns a random saved backup other than the given one. */
    Copy otherThan(Copy copy) {
        List<Copy> others = saved.stream().filter(other -> !other.equals(copy)).toList();
        return others.get(context.random().nextInt(others.size()));
    }

    /**
     * Returns the path that an operator would pass to the restore command. For the newest backup, this is only the
     * backup location, so that the command has to find the backup.
     */
    Path argument(Copy copy) {
        boolean newest = !saved.isEmpty() && copy.equals(saved.get(saved.size() - 1));
        return newest && lineageKnown ? location() : copy.path();
    }

    Copy snapshotFile() {
        lineageKnown = false;
        return take("a snapshot file is saved", () -> {
            PeerUnderTest peer = context.peer(Target.ANY);
            Path file = Files.createTempFile(directory, "snapshot-", ".db");
            long before = peer.client().status().getRevision();
            Iterator<SnapshotResponse> parts =
                    peer.client().maintenance(TIMEOUT).snapshot(SnapshotRequest.getDefaultInstance());
            try (OutputStream out = Files.newOutputStream(file)) {
                while (parts.hasNext()) {
                    parts.next().getBlob().writeTo(out);
                }
            }
            return Optional.of(backup(file, before, peer.client().status().getRevision()));
        });
    }

    /**
     * Kills a follower and copies its data directory. A recovery keeps entries that were never committed, and no client
     * can know what those entries should contain. This method therefore waits until the leader has committed all
     * entries that the follower may have. If the leader changes in the meantime, it starts over.
     */
    Copy survivor() {
        return survivor(leader -> context.oneOf(context.cluster().others(leader)));
    }

    /** Like {@link #survivor}, for a new learner, which is then the last of the peers. */
    Copy standby() {
        PeerUnderTest learner = MemberOperations.learner(context);
        return survivor(_ -> learner);
    }

    private Copy survivor(UnaryOperator<PeerUnderTest> followerOf) {
        return take("a follower's directory survives", () -> {
            context.cluster().peers().stream().filter(peer -> !peer.alive()).forEach(PeerUnderTest::start);
            context.cluster().awaitFaultTolerant();
            PeerUnderTest leader = context.cluster().awaitLeader();
            PeerUnderTest follower = followerOf.apply(leader);
            PeerStatusResponse before = leader.client().status();
            Await.until(follower.name() + " follows", TIMEOUT, () -> follower.hasApplied(before.getRevision() + 1));
            follower.kill();
            long last = leader.client().status().getIndex();
            Await.until(
                    "entry " + last + " is followed by another",
                    TIMEOUT,
                    () -> leader.client().status().getApplied() > last);
            PeerStatusResponse after = leader.client().status();
            if (after.getTerm() != before.getTerm() || before.getLeaderId() != before.getId()) {
                return Optional.empty();
            }
            Path copy = Files.createTempDirectory(directory, follower.name() + "-");
            Shell.run("cp -a '" + follower.data() + "/.' '" + copy + "'");
            return Optional.of(
                    new Copy(RECOVER, copy, System.nanoTime(), before.getRevision() + 1, after.getRevision()));
        });
    }

    /**
     * Retries until it has a copy, and then lets the clients write more. The next copy therefore differs, and a restore
     * loses some writes.
     */
    private Copy take(String what, Callable<Optional<Copy>> attempt) {
        Copy copy = Await.value(what, attempt, Optional::isPresent).orElseThrow();
        context.log(what + ": " + copy);
        context.clients().get().awaitWritesAfter(copy.revisionMax());
        return copy;
    }
}
