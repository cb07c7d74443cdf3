package io.cairn.tools.migrate;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.tools.Retry;
import io.cairn.tools.ToolException;
import java.util.List;

/**
 * Both sides of a migration.
 *
 * @param source the old cluster; it is only read
 * @param target the new cluster
 * @param retry the retry policy for calls to either cluster
 */
public record MigrationEndpoints(CairnClient source, CairnClient target, Retry retry) {
    private static final GetOptions COUNT = GetOptions.DEFAULTS.countOnly();
    private static final KeyRange PROBE_KEY = KeyRange.key("\0");

    /**
     * Checks that both clusters are reachable and distinct. Unlike the errors of later calls, a failure here names the
     * cluster that rejected the call.
     */
    void requireTwoReachableClusters() throws InterruptedException {
        long old = clusterId(source, "old", "--from, --from-user, --from-cacert, --from-cert and --from-key");
        if (old == clusterId(target, "new", "--endpoints, --user, --cacert, --cert and --key")) {
            throw new ToolException("--from and --endpoints name the same cluster; --endpoints is for the new one");
        }
    }

    private long clusterId(CairnClient cluster, String which, String flags) throws InterruptedException {
        try {
            return retry.untilResponse(() -> cluster.kv().range(PROBE_KEY, COUNT))
                    .header()
                    .clusterId();
        } catch (CairnException failure) {
            throw new ToolException("the " + which + " cluster cannot be read: " + failure.getMessage() + "; check "
                    + flags + ". With authentication enabled, migrate needs the root role");
        }
    }

    /** Returns the source's current revision, from a linearizable read. */
    long sourceRevision() throws InterruptedException {
        return revision(source);
    }

    /** Returns the target's current revision, from a linearizable read. */
    long targetRevision() throws InterruptedException {
        return revision(target);
    }

    /**
     * Returns whether the source has logs or state machine data. Always false for etcd, which does not implement the
     * call.
     */
    boolean sourceHasUserData() throws InterruptedException {
        return retry.untilResponse(this::sourceHasUserDataNow);
    }

    private boolean sourceHasUserDataNow() {
        List<String> endpoints = source.endpoints();
        for (int i = 0; ; i++) {
            try {
                return !source.status().peer(endpoints.get(i)).userData().isEmpty();
            } catch (CairnException failure) {
                if (failure.kind() == Kind.UNIMPLEMENTED) {
                    return false;
                }
                if (i == endpoints.size() - 1) {
                    throw failure;
                }
            }
        }
    }

    /** Returns whether the target can be read at the revision before the given revision. */
    boolean targetHasHistory(long revision) throws InterruptedException {
        try {
            retry.untilResponse(() -> target.kv().range(PROBE_KEY, COUNT.revision(revision - 1)));
            return true;
        } catch (CairnException failure) {
            if (failure.kind() != Kind.COMPACTED) {
                throw failure;
            }
            return false;
        }
    }

    private long revision(CairnClient cluster) throws InterruptedException {
        return retry.untilResponse(() -> revisionNow(cluster));
    }

    /** Reads a cluster's current revision, without retrying. */
    static long revisionNow(CairnClient cluster) {
        return cluster.kv().range(PROBE_KEY, COUNT).header().revision();
    }
}
