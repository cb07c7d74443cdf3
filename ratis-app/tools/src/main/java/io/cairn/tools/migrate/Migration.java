package io.cairn.tools.migrate;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.admin.Auth.AuthStatus;
import io.cairn.common.Bytes;
import io.cairn.tools.ToolException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Replicates changes from the old cluster to one restored from its snapshot, until writes to the old cluster stop.
 * Persists no state: it resumes from the new cluster's revision.
 *
 * @param clusters the old and the new cluster; no other client may write to the new cluster
 * @param quiet how long the old cluster must have had no writes before the migration ends
 * @param holdLeases how long leases are kept alive in the new cluster before their holders must renew them there
 * @param ignored the data that may differ between the clusters. Any other difference fails the migration.
 */
public record Migration(
        MigrationEndpoints clusters, Duration quiet, Duration holdLeases, Set<Uncopied> ignored, Listener listener) {
    /** How often leases without keys are synced. Other leases are copied with their keys. */
    private static final Duration ALIGN_LEASES_INTERVAL = Duration.ofSeconds(10);

    /** The data whose changes a migration cannot copy. */
    public enum Uncopied {
        USERS("users, roles or the state of authentication differ between the clusters, and are not copied. Repeat the"
                + " changes since the snapshot in the new cluster, and run this command again. If `cairn auth status`"
                + " then shows only different revisions, add --ignore-users"),
        LOGS("the old cluster has logs or data of a state machine, whose changes are not copied. To move those, stop"
                + " the writers, then use `cairn backup save` and `cairn backup restore`. To lose their changes since"
                + " the snapshot, add --ignore-logs");

        private final String advice;

        Uncopied(String advice) {
            this.advice = advice;
        }
    }

    /** Receives progress updates. */
    public interface Listener {
        /**
         * Reports the revision that has been copied. Called often, so it must return quickly.
         *
         * @param behind the number of revisions by which the old cluster is known to be ahead
         */
        void at(long revision, long behind);

        /** Called when both clusters hold the same data. Leases are kept alive for a while longer. */
        void done(Outcome outcome);
    }

    /**
     * The result of a migration.
     *
     * @param revision the revision at which both clusters are identical
     * @param followed number of revisions copied
     * @param leases number of leases in both clusters
     * @param usersChanged whether users or roles changed in the old cluster after the snapshot, or authentication is
     *     enabled in only one cluster; such changes are not copied
     * @param keysOnly whether the old cluster also has logs or data of a state machine, whose changes are not copied
     */
    public record Outcome(long revision, long followed, int leases, boolean usersChanged, boolean keysOnly) {}

    /**
     * Follows the old cluster. Tolerates outages of either cluster for up to ten minutes.
     *
     * @throws ToolException if the new cluster is not a copy of the old one, has diverged, or may lack data
     *     that is not ignored
     */
    public void run() throws InterruptedException {
        clusters.requireTwoReachableClusters();
        // Report this before the operator stops the writers.
        requireIgnored(Uncopied.LOGS, clusters.sourceHasUserData());
        long first = clusters.targetRevision();
        try (CopiedLeases leases = new CopiedLeases(clusters)) {
            CopyCheck check = new CopyCheck(clusters);
            requireEqual(first, check::quickDifference, whyNotACopy(first) + Replay.START_OVER);
            Replay replay = new Replay(clusters, leases, first);
            try (SourceChanges changes = new SourceChanges(clusters, first + 1)) {
                // Also replay writes made during the check.
                do {
                    follow(changes, replay, leases);
                    leases.align();
                    requireEqual(replay.revision(), check::difference, Replay.START_OVER);
                } while (clusters.sourceRevision() != replay.revision());
            } catch (CairnException failure) {
                throw failure.kind() == Kind.COMPACTED ? historyCompacted(replay.revision()) : failure;
            }
            boolean usersChanged = usersChanged();
            boolean keysOnly = clusters.sourceHasUserData();
            // Expiry stays paused after a failure, so that the migration can be resumed.
            requireIgnored(Uncopied.USERS, usersChanged);
            requireIgnored(Uncopied.LOGS, keysOnly);
            leases.resumeExpiry();
            listener.done(
                    new Outcome(replay.revision(), replay.revision() - first, leases.size(), usersChanged, keysOnly));
            if (leases.size() > 0) {
                TimeUnit.NANOSECONDS.sleep(holdLeases.toNanos());
            }
        }
    }

    private void requireIgnored(Uncopied data, boolean mayDiffer) {
        if (mayDiffer && !ignored.contains(data)) {
            throw new ToolException("do not switch the clients: " + data.advice);
        }
    }

    /** Explains why the new cluster differs. Missing history indicates an import without the flags for a migration. */
    private String whyNotACopy(long revision) throws InterruptedException {
        String name = "the new cluster (" + String.join(",", clusters.target().endpoints()) + ")";
        return clusters.targetHasHistory(revision)
                ? "another client wrote to " + name + ", a lease expired there, or it is not a copy of the old one; "
                : name + " was imported without the flags below, or is not a copy of the old one; ";
    }

    private void follow(SourceChanges changes, Replay replay, CopiedLeases leases) throws InterruptedException {
        long aligned = System.nanoTime() - ALIGN_LEASES_INTERVAL.toNanos();
        while (true) {
            if (System.nanoTime() - aligned >= ALIGN_LEASES_INTERVAL.toNanos()) {
                replay.settle();
                leases.align();
                aligned = System.nanoTime();
            }
            Optional<Change> change = changes.next(Duration.ZERO);
            if (change.isEmpty()) {
                replay.settle();
                change = changes.next(quiet);
            }
            if (change.isPresent()) {
                leases.grantFor(change.get());
                replay.write(change.get());
            } else if (clusters.sourceRevision() == replay.revision()) {
                return;
            }
            listener.at(replay.revision(), Math.max(0, changes.known() - replay.revision()));
        }
    }

    /** Finds the first key that differs between the clusters at a revision. */
    private interface Difference {
        Optional<Bytes> at(long revision) throws InterruptedException;
    }

    private void requireEqual(long revision, Difference difference, String advice) throws InterruptedException {
        long old = clusters.sourceRevision();
        if (old < revision) {
            throw new ToolException(
                    "the new cluster is at revision " + revision + ", the old one only at " + old + "; " + advice);
        }
        try {
            Optional<Bytes> key = difference.at(revision);
            if (key.isPresent()) {
                throw new ToolException("the clusters differ at revision " + revision + ", first in the key "
                        + key.get() + "; " + advice);
            }
        } catch (CairnException failure) {
            throw failure.kind() == Kind.COMPACTED ? historyCompacted(revision) : failure;
        }
    }

    /**
     * Returns whether the clusters' users or roles differ. The API does not return passwords, so only the auth revision
     * reveals a changed password. Enabling authentication does not raise that revision, so it is compared separately.
     */
    private boolean usersChanged() throws InterruptedException {
        Optional<AuthState> old = authState(clusters.source());
        return old.isPresent() && !old.equals(authState(clusters.target()))
                || !UsersAndRoles.of(clusters.source(), clusters.retry())
                        .equals(UsersAndRoles.of(clusters.target(), clusters.retry()));
    }

    private record AuthState(boolean enabled, long revision) {}

    /** Returns empty for a cluster that does not report its state, such as etcd before 3.5. */
    private Optional<AuthState> authState(CairnClient cluster) throws InterruptedException {
        try {
            AuthStatus status = clusters.retry().untilResponse(cluster.auth()::status);
            return Optional.of(new AuthState(status.enabled(), status.revision()));
        } catch (CairnException failure) {
            if (failure.kind() == Kind.UNIMPLEMENTED) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    private static ToolException historyCompacted(long revision) {
        return new ToolException("the old cluster has compacted the history after revision " + revision
                + "; let it keep more history (for Kubernetes: --etcd-compaction-interval), and "
                + Replay.START_OVER);
    }
}
