package io.cairn.tools.undo;

import io.cairn.api.error.ApiError;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.DeleteOptions;
import io.cairn.client.GetOptions;
import io.cairn.client.Header;
import io.cairn.client.KeyRange;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.tools.PointInTime;
import io.cairn.tools.Retry;
import io.cairn.tools.ToolException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The keys under a prefix, at any point in time that a cluster has not compacted. Calls block, and are retried through
 * an outage. A rejected request throws {@link ToolException}. Not thread-safe.
 *
 * @param prefix the key prefix; empty for all keys
 */
public record PrefixHistory(CairnClient client, String prefix, UndoListener listener) {
    /**
     * Sends the keys that differ between two points in time to the sink.
     *
     * @param to the point in time to compare with; empty for the present
     */
    public void diff(PointInTime from, Optional<PointInTime> to, KeyDiff.Sink sink)
            throws IOException, InterruptedException {
        Header present = present();
        SortedKeys before = keysAt(revisionAt(Optional.of(from), present));
        new KeyComparison(before, keysAt(revisionAt(to, present)), true).run(listener, sink);
    }

    KeyRange range() {
        return KeyRange.prefix(prefix);
    }

    /** Returns a header with the current revision. Unlike later calls, does not wait for an unreachable cluster. */
    Header present() {
        return permitted("read", () -> client.kv().range(range(), GetOptions.DEFAULTS.countOnly()))
                .header();
    }

    /**
     * Checks the write permission up front, so that a revert is not denied halfway. The check sends a transaction
     * without conditions whose failure branch deletes the range. That branch never runs, but servers check the
     * permissions of both branches.
     */
    void requireWritePermission() {
        permitted("write", () -> client.kv().commit(Txn.when().otherwise(Op.delete(range(), DeleteOptions.DEFAULTS))));
    }

    /** Makes a call for the whole range, and adds advice to the error if permission is denied. */
    private static <T> T permitted(String access, Supplier<T> call) {
        try {
            return call.get();
        } catch (CairnException e) {
            if (ApiError.PERMISSION_DENIED.text().equals(e.getMessage())) {
                throw new ToolException(
                        e.getMessage() + "; use a --prefix under which you may " + access + " every key", e);
            }
            throw e;
        }
    }

    /** @param point the point in time to resolve; empty for the present */
    long revisionAt(Optional<PointInTime> point, Header present) {
        if (point.orElse(null) instanceof PointInTime.Revision given && given.revision() > present.revision()) {
            throw new ToolException("revision " + given + " is in the future; the cluster is at " + present.revision());
        }
        return point.map(past -> past.revisionIn(client, listener)).orElse(present.revision());
    }

    SortedKeys keysAt(long revision) {
        return new ClusterKeys(client.kv(), retry(), range(), revision);
    }

    Retry retry() {
        return new Retry(reason -> listener.info("retrying: " + reason));
    }
}
