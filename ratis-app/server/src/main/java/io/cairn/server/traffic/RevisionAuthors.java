package io.cairn.server.traffic;

import io.cairn.api.admin.RevisionAuthor;
import io.cairn.api.etcd.DeleteRangeResponse;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.ResponseOp;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.server.traffic.Sample.Sender;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records who wrote the latest revisions through this peer, and when. Every write is recorded, so the data is kept in a
 * ring buffer of parallel arrays. An object per write would live long enough for the garbage collector to copy it.
 * Thread-safe.
 */
public final class RevisionAuthors {
    private final long[] revisions = new long[TrafficLimits.AUTHORS];
    private final long[] millis = new long[TrafficLimits.AUTHORS];
    private final String[] users = new String[TrafficLimits.AUTHORS];
    private final @Nullable InetSocketAddress[] addresses = new InetSocketAddress[TrafficLimits.AUTHORS];

    RevisionAuthors() {}

    /**
     * Records the author of a write. Ignores the response of any request that changed no key, because its header has
     * the revision of another write.
     */
    public void record(Sender sender, Object response) {
        if (response instanceof PutResponse put) {
            add(put.getHeader().getRevision(), sender);
        } else if (response instanceof DeleteRangeResponse delete && delete.getDeleted() > 0) {
            add(delete.getHeader().getRevision(), sender);
        } else if (response instanceof TxnResponse txn && changedKeys(txn)) {
            add(txn.getHeader().getRevision(), sender);
        }
    }

    private static boolean changedKeys(TxnResponse txn) {
        for (ResponseOp op : txn.getResponsesList()) {
            if (op.hasResponsePut()
                    || op.getResponseDeleteRange().getDeleted() > 0
                    || op.hasResponseTxn() && changedKeys(op.getResponseTxn())) {
                return true;
            }
        }
        return false;
    }

    private synchronized void add(long revision, Sender sender) {
        int slot = Math.floorMod(revision, revisions.length);
        if (revision > revisions[slot]) {
            revisions[slot] = revision;
            millis[slot] = System.currentTimeMillis();
            users[slot] = sender.user();
            addresses[slot] = sender.address();
        }
    }

    /** Returns the author of a revision, or empty if the revision was not written through this peer or is too old. */
    public synchronized Optional<RevisionAuthor> of(long revision) {
        int slot = Math.floorMod(revision, revisions.length);
        if (revision <= 0 || revisions[slot] != revision) {
            return Optional.empty();
        }
        return Optional.of(RevisionAuthor.newBuilder()
                .setRevision(revision)
                .setTimeMs(millis[slot])
                .setUser(users[slot])
                .setClient(new Sender(users[slot], addresses[slot]).client())
                .build());
    }
}
