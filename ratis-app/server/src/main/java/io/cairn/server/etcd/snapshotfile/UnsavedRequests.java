package io.cairn.server.etcd.snapshotfile;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.server.etcd.snapshotfile.bolt.BoltFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The requests in etcd's write-ahead log after the index that its database has recorded. etcd 3.4 records the index
 * only when keys or users change, so unsaved requests exist even after a clean stop. The database is complete if none
 * of the requests changes a key, and its leases match the result of the requests. In case of doubt, the database counts
 * as incomplete.
 */
final class UnsavedRequests {
    /** This constant and the following constants are field numbers of etcd's {@code InternalRaftRequest}. */
    static final int V2 = 2;

    private static final int PUT = 4;
    private static final int DELETE_RANGE = 5;
    private static final int TXN = 6;
    private static final int LEASE_GRANT = 8;
    private static final int LEASE_REVOKE = 9;

    /**
     * The fields that an import can safely lose: the ID and header; a range, compaction, alarm or lease checkpoint;
     * logins and reads of users; members and versions.
     */
    private static final Set<Integer> LOSE_NOTHING =
            Set.of(1, 100, 3, 7, 10, 11, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1301, 1302);

    private final List<RequestOp> writes = new ArrayList<>();

    /** For each lease that the requests grant or revoke, whether it exists after the last request. */
    private final Map<Long, Boolean> leases = new HashMap<>();

    private final Set<Long> granted = new HashSet<>();
    private boolean undecidable;

    /** Adds the request of one entry. Call it in the order of the write-ahead log. */
    void add(ByteString entry) throws InvalidProtocolBufferException {
        UnknownFieldSet request = UnknownFieldSet.parseFrom(entry);
        if (!request.hasField(V2)) {
            for (Map.Entry<Integer, UnknownFieldSet.Field> field :
                    request.asMap().entrySet()) {
                for (ByteString message : field.getValue().getLengthDelimitedList()) {
                    add(field.getKey(), message);
                }
            }
        }
    }

    private void add(int field, ByteString message) throws InvalidProtocolBufferException {
        RequestOp.Builder op = RequestOp.newBuilder();
        switch (field) {
            case PUT ->
                writes.add(op.setRequestPut(PutRequest.parseFrom(message)).build());
            case DELETE_RANGE ->
                writes.add(op.setRequestDeleteRange(DeleteRangeRequest.parseFrom(message))
                        .build());
            case TXN ->
                writes.add(op.setRequestTxn(TxnRequest.parseFrom(message)).build());
            case LEASE_GRANT -> grant(LeaseGrantRequest.parseFrom(message).getID());
            case LEASE_REVOKE ->
                leases.put(LeaseRevokeRequest.parseFrom(message).getID(), false);
            default -> undecidable |= !LOSE_NOTHING.contains(field);
        }
    }

    /**
     * Records a grant. If a lease was revoked and its ID was used again, the database does not show which of the two
     * leases it has.
     */
    private void grant(long id) {
        undecidable |= Boolean.FALSE.equals(leases.put(id, true));
        granted.add(id);
    }

    /** Returns whether the database may lack the effect of one of the requests. */
    boolean mayBeMissingFrom(BoltFile database) throws IOException {
        Set<Long> saved = new HashSet<>();
        database.forEach(Schema.LEASE, (id, lease) -> saved.add(Schema.number(id)));
        if (undecidable
                || leases.entrySet().stream().anyMatch(lease -> saved.contains(lease.getKey()) != lease.getValue())) {
            return true;
        }
        saved.addAll(granted);
        return !writes.isEmpty() && DryRun.changesKeys(writes, database, saved);
    }
}
