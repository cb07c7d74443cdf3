package io.cairn.tools.undo;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.DeleteOptions;
import io.cairn.client.GetOptions;
import io.cairn.client.Header;
import io.cairn.client.KeyRange;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.tools.Moment;
import io.cairn.tools.Retry;
import io.cairn.tools.ToolException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The keys under a prefix, at any moment that a cluster has not compacted. Calls block, and are retried through an outage. A
 * refusal is a {@link ToolException}. Not thread-safe.
 *
 * @param prefix empty for all keys
 */
public record PrefixHistory(CairnClient client, String prefix, UndoListener listener) {
    /**
     * Passes on the keys that differ between two moments.
     *
     * @param to empty for the present
     */
    public void diff(Moment from, Optional<Moment> to, KeyDiff.Sink sink) throws IOException, InterruptedException {
        Header present = present();
        SortedKeys before = keysAt(revisionAt(Optional.of(from), present));
        new KeyComparison(before, keysAt(revisionAt(to, present)), true).run(listener, sink);
    }

    KeyRange range() {
        return KeyRange.prefix(prefix);
    }

    /** Unlike later calls, this one does not wait for a cluster that cannot be reached. */
    Header present() {
        return permitted("read", () -> client.kv().range(range(), GetOptions.DEFAULTS.countOnly()))
                .header();
    }

    /** A denial must not come halfway. Servers check both branches, and without conditions this one never runs. */
    void requireWritePermission() {
        permitted("write", () -> client.kv().commit(Txn.when().otherwise(Op.delete(range(), DeleteOptions.DEFAULTS))));
    }

    /** Explains a denial of a call for the whole range. */
    private static <T> T permitted(String access, Supplier<T> call) {
        try {
            return call.get();
        } catch (CairnException e) {
            if ("etcdserver: permission denied".equals(e.getMessage())) {
                throw new ToolException(
                        e.getMessage() + "; use a --prefix under which you may " + access + " every key", e);
            }
            throw e;
        }
    }

    /** @param moment empty for the present */
    long revisionAt(Optional<Moment> moment, Header present) {
        if (moment.orElse(null) instanceof Moment.Revision given && given.revision() > present.revision()) {
            throw new ToolException("revision " + given + " is in the future; the cluster is at " + present.revision());
        }
        return moment.map(past -> past.revisionIn(client, listener)).orElse(present.revision());
    }

    SortedKeys keysAt(long revision) {
        return new ClusterKeys(client.kv(), retry(), range(), revision);
    }

    Retry retry() {
        return new Retry(reason -> listener.info("retrying: " + reason));
    }
}
