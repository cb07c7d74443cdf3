package io.cairn.conformance;

import com.google.protobuf.Message;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.HashKVResponse;
import io.grpc.Status.Code;
import java.util.Locale;
import java.util.NavigableSet;

/**
 * Every way in which a Cairn response may differ from that of etcd 3.7.4. Each has a row in docs/reference/etcd-differences.md
 * under its {@link #row name}, and {@code DifferencesTest} keeps the two in sync. The first few are server-specific
 * fields that {@link Normalizer} removes, so their {@link #allows} is always false.
 */
enum Difference {
    /** {@link Normalizer}: cluster_id, member_id, raft_term. */
    HEADER_IDS,
    /** {@link Normalizer}: ids and URLs of members. */
    MEMBER_IDS,
    /** {@link Normalizer}: version, sizes, indices, term. */
    STATUS_NUMBERS,
    /** {@link Normalizer}: a lease's remaining TTL and the order of its keys. */
    LEASE_TIME,
    /** {@link Normalizer}: the lease of a key in a keys-only response. */
    KEYS_ONLY_LEASE,

    SORT_TIES {
        @Override
        boolean allows(Message request, RpcResult etcd, RpcResult cairn, NavigableSet<Long> compactions) {
            return etcd.message() != null
                    && cairn.message() != null
                    && SortTies.settled(request, etcd.message()).equals(SortTies.settled(request, cairn.message()));
        }
    },

    MESSAGE_TOO_LARGE_TEXT {
        @Override
        boolean allows(Message request, RpcResult etcd, RpcResult cairn, NavigableSet<Long> compactions) {
            return request.getSerializedSize() > TRANSPORT_MAX_BYTES
                    && etcd.code() == Code.RESOURCE_EXHAUSTED
                    && cairn.code() == Code.RESOURCE_EXHAUSTED;
        }
    },

    HASH_OF_COMPACTED {
        @Override
        boolean allows(Message request, RpcResult etcd, RpcResult cairn, NavigableSet<Long> compactions) {
            if (!(request instanceof HashKVRequest requested)
                    || !compactions.contains(requested.getRevision())
                    || !(etcd.message() instanceof HashKVResponse theirs)
                    || theirs.getCompactRevision() >= requested.getRevision()) {
                return false;
            }
            if (requested.getRevision() == 0) {
                // Revision 0 means the newest revision. After a compaction at revision 0, however, etcd returns the
                // hash from that compaction.
                return cairn.message() instanceof HashKVResponse ours
                        && ours.getHashRevision() == theirs.getHeader().getRevision();
            }
            return requested.getRevision() < compactions.last()
                    ? cairn.isError(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted")
                    : cairn.message() instanceof HashKVResponse ours && ours.getCompactRevision() == compactions.last();
        }
    };

    /** Beyond this size, the error message comes from the transport library, not from Cairn. */
    private static final int TRANSPORT_MAX_BYTES = 4 << 20;

    /** The name used in the documentation table. */
    String row() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Whether this difference explains the mismatch between the two normalized responses.
     *
     * @param compactions the revisions at which the history was compacted so far
     */
    boolean allows(Message request, RpcResult etcd, RpcResult cairn, NavigableSet<Long> compactions) {
        return false;
    }
}
