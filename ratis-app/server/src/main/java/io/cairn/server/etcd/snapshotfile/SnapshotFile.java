package io.cairn.server.etcd.snapshotfile;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Lease;
import io.cairn.api.etcd.Role;
import io.cairn.api.etcd.User;
import io.cairn.api.etcd.UserAddOptions;
import io.cairn.common.Bytes;
import io.cairn.server.etcd.auth.AuthRoles;
import io.cairn.server.etcd.snapshotfile.BackupSource.Backup;
import io.cairn.server.etcd.snapshotfile.bolt.BoltStream;
import io.cairn.server.rpc.WireBytes;
import io.cairn.store.View;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.users.AuthView;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams a state as an etcd database. Omits members and alarms, which a restore resets. Includes rows that are
 * compacted but not yet deleted; the next compaction removes them.
 */
final class SnapshotFile implements Backup {
    /**
     * The storage version that the file declares. etcd 3.7 accepts the version of 3.6, and etcd 3.4 and 3.5 do not
     * check the version.
     */
    private static final String STORAGE_VERSION = "3.6.0";

    private static final byte[] OFF = {0};
    private static final byte[] ON = {1};

    private final View view;
    private @Nullable BoltStream content;

    /** @param view the state to stream, which is closed when this object is closed */
    SnapshotFile(View view) {
        this.view = view;
    }

    @Override
    public long bytes(BooleanSupplier wanted) throws InterruptedIOException {
        return content(wanted).bytes();
    }

    @Override
    public byte[] next(int atMost) throws IOException {
        return content(() -> true).readNBytes(atMost);
    }

    private BoltStream content(BooleanSupplier wanted) throws InterruptedIOException {
        if (content == null) {
            content = BoltStream.of(buckets(), wanted);
        }
        return content;
    }

    private List<BoltStream.Bucket> buckets() {
        List<BoltStream.Bucket> buckets = new ArrayList<>(List.of(
                new SmallBucket(Schema.ALARM),
                authentication(),
                roles(),
                users(),
                new SmallBucket(Schema.CLUSTER),
                new KeyBucket(view),
                leases(),
                new SmallBucket(Schema.MEMBERS),
                new SmallBucket(Schema.MEMBERS_REMOVED),
                meta()));
        CairnBucket own = new CairnBucket(view);
        if (!own.isEmpty()) {
            buckets.add(own);
        }
        buckets.sort(Comparator.comparing(BoltStream.Bucket::name));
        return buckets;
    }

    private SmallBucket authentication() {
        AuthView auth = view.auth();
        return new SmallBucket(Schema.AUTH)
                .with(Schema.AUTH_ENABLED, auth.tokenKey() == null ? OFF : ON)
                .with(Schema.AUTH_REVISION, Schema.number(auth.revision()));
    }

    private SmallBucket roles() {
        SmallBucket roles = new SmallBucket(Schema.ROLES);
        AuthView auth = view.auth();
        for (String name : auth.roles()) {
            Role.Builder role = Role.newBuilder().setName(ByteString.copyFromUtf8(name));
            Objects.requireNonNull(auth.permissionsOf(name))
                    .forEach(p -> role.addKeyPermission(AuthRoles.toWirePermission(p)));
            roles.with(name, role.build().toByteArray());
        }
        return roles;
    }

    private SmallBucket users() {
        SmallBucket users = new SmallBucket(Schema.USERS);
        AuthView auth = view.auth();
        for (String name : auth.users()) {
            PasswordHash password = Objects.requireNonNull(auth.passwordOf(name));
            User user = User.newBuilder()
                    .setName(ByteString.copyFromUtf8(name))
                    .setPassword(WireBytes.toWire(password.bytes()))
                    .addAllRoles(Objects.requireNonNull(auth.rolesOf(name)))
                    .setOptions(UserAddOptions.newBuilder().setNoPassword(auth.isWithoutPassword(name)))
                    .build();
            users.with(name, user.toByteArray());
        }
        return users;
    }

    private SmallBucket leases() {
        SmallBucket leases = new SmallBucket(Schema.LEASE);
        for (io.cairn.store.model.Lease lease : view.leases()) {
            Lease row = Lease.newBuilder()
                    .setID(lease.id())
                    .setTTL(lease.ttlSeconds())
                    .build();
            leases.with(Bytes.unsafeWrap(Schema.number(lease.id())), row.toByteArray());
        }
        return leases;
    }

    private SmallBucket meta() {
        SmallBucket meta = new SmallBucket(Schema.META)
                .with(Schema.CONSISTENT_INDEX, Schema.number(view.lastEntry().index()))
                .with(Schema.TERM, Schema.number(view.lastEntry().term()))
                .with(Schema.STORAGE_VERSION, Bytes.utf8(STORAGE_VERSION).unsafeArray());
        if (view.compactedRevision() > 0) {
            // The compaction is also marked as finished, because etcd before 3.7 relies on that mark if the last change
            // to a key is older than the compacted revision.
            meta.with(Schema.SCHEDULED_COMPACTION, Schema.revision(view.compactedRevision()))
                    .with(Schema.FINISHED_COMPACTION, Schema.revision(view.compactedRevision()));
        }
        return meta;
    }

    @Override
    public void close() {
        if (content != null) {
            content.close();
        }
        view.close();
    }

    /** A small in-memory bucket. */
    record SmallBucket(String name, Map<Bytes, byte[]> sorted) implements BoltStream.Bucket {
        SmallBucket(String name) {
            this(name, new TreeMap<>());
        }

        SmallBucket with(String key, byte[] value) {
            return with(Bytes.utf8(key), value);
        }

        SmallBucket with(Bytes key, byte[] value) {
            sorted.put(key, value);
            return this;
        }

        @Override
        public BoltStream.Rows rows() {
            Iterator<Map.Entry<Bytes, byte[]>> left = sorted.entrySet().iterator();
            return new BoltStream.Rows() {
                private Map.Entry<Bytes, byte[]> row = Map.entry(Bytes.EMPTY, new byte[0]);

                @Override
                public boolean next() {
                    boolean more = left.hasNext();
                    if (more) {
                        row = left.next();
                    }
                    return more;
                }

                @Override
                public byte[] key() {
                    return row.getKey().unsafeArray();
                }

                @Override
                public byte[] value() {
                    return row.getValue();
                }

                @Override
                public void close() {}
            };
        }
    }
}
