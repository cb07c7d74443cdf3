package io.cairn.server.etcd.snapshotfile;

import static io.cairn.store.model.Lease.MIGRATION;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.api.etcd.Lease;
import io.cairn.api.etcd.Role;
import io.cairn.api.etcd.User;
import io.cairn.common.Bytes;
import io.cairn.server.etcd.auth.AuthRoles;
import io.cairn.server.etcd.snapshotfile.bolt.BoltFile;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.TokenKey;
import io.cairn.store.offline.StoreImport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Builds a store from a snapshot file of Cairn or of etcd 3.4 and later. */
public final class SnapshotReader {
    /** Size of the hash that {@code snapshot save} appends; a plain copy of etcd's database has none. */
    private static final int SHA_BYTES = 32;

    /** The database's size is a multiple of this unit. */
    private static final int UNIT_BYTES = 512;

    private static final int BUFFER_BYTES = 1 << 20;

    /**
     * The free disk space that is required for each byte of the unpacked file. The file may take only half of the free
     * space, because the store is built on the same disk, and other processes may use that disk too.
     */
    private static final int SPACE_PER_UNPACKED_BYTE = 2;

    /** The number of progress reports. */
    private static final int STEPS = 100;

    private final Path file;
    private final Options options;
    private final ImportListener listener;
    private long bytes;
    private long read;

    /**
     * How to read a file.
     *
     * @param checkHash false if the file has no trailing SHA-256, like a plain copy of etcd's database
     * @param migration whether {@code cairn migrate} is going to copy later changes from the etcd cluster
     */
    public record Options(boolean checkHash, boolean migration) {}

    private SnapshotReader(Path file, Options options, ImportListener listener) {
        this.file = file;
        this.options = options;
        this.listener = listener;
    }

    /**
     * Reads a file, which may be compressed, into a new store.
     *
     * @param directory the store directory; must not exist, but its parent must, and receives temporary files
     * @return the store's files
     * @throws IOException if the file is corrupt or not an etcd database
     */
    public static Path read(Path file, Options options, Path directory, ImportListener listener) throws IOException {
        SnapshotReader reader = new SnapshotReader(file, options, listener);
        CompressedSnapshot compressed = new CompressedSnapshot(file);
        if (!compressed.exists()) {
            return reader.read(file, directory);
        }
        Path unpacked = directory.resolveSibling(directory.getFileName() + ".db");
        try {
            listener.progress("unpacking " + file, 0, 1);
            compressed.unpack(
                    unpacked, Files.getFileStore(unpacked.getParent()).getUsableSpace() / SPACE_PER_UNPACKED_BYTE);
            return reader.read(unpacked, directory);
        } catch (IOException e) {
            throw new IOException(String.valueOf(e.getMessage()).replace(unpacked.toString(), file.toString()), e);
        } finally {
            Files.deleteIfExists(unpacked);
        }
    }

    private Path read(Path plain, Path directory) throws IOException {
        if (options.checkHash()) {
            checkHash(plain);
        }
        bytes = Files.size(plain);
        try (BoltFile database = BoltFile.open(plain);
                StoreImport store = StoreImport.into(directory)) {
            return read(database, store);
        } catch (IllegalArgumentException | BufferUnderflowException | InvalidProtocolBufferException e) {
            throw new IOException(file + " is corrupt: " + e, e);
        }
    }

    private static void checkHash(Path file) throws IOException {
        long left = Files.size(file) - SHA_BYTES;
        if (left < 0 || left % UNIT_BYTES != 0) {
            // Opening the file throws a more precise error for a file that is truncated or not a database.
            BoltFile.open(file).close();
            throw new IOException(file + " has no SHA-256 at its end, so it is truncated or a copy of etcd's"
                    + " member/snap/db, which may lack the last writes. Import the whole data directory, or a new"
                    + " snapshot. To import this file anyway, run 'cairn import etcd' on it with"
                    + " --skip-hash-check");
        }
        MessageDigest sha = sha256();
        try (InputStream in = Files.newInputStream(file)) {
            while (left > 0) {
                byte[] next = in.readNBytes((int) Math.min(BUFFER_BYTES, left));
                if (next.length == 0) {
                    throw new IOException(file + " became shorter while it was read");
                }
                sha.update(next);
                left -= next.length;
            }
            if (!MessageDigest.isEqual(sha.digest(), in.readAllBytes())) {
                throw new IOException(file + " is corrupt: its SHA-256 does not match");
            }
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private Path read(BoltFile database, StoreImport store) throws IOException {
        Map<String, byte[]> meta = table(database, Schema.META);
        if (meta.isEmpty()) {
            throw new IOException(file + " is not an etcd database (no bucket \"meta\")");
        }
        // Only a file that etcd wrote lists members. A file that Cairn wrote lists none.
        if (!table(database, Schema.MEMBERS).isEmpty()) {
            store.useLatestVersion();
        }
        database.forEach(Schema.KEY, (key, value) -> {
            store.change(key, value);
            advance(key.length + value.length);
        });
        database.forEach(Schema.LEASE, (key, value) -> {
            Lease lease = Lease.parseFrom(value);
            store.lease(lease.getID(), Math.max(1, lease.getTTL()));
        });
        database.forEach(Schema.CAIRN, (key, value) -> {
            store.userData(value);
            advance(value.length);
        });
        readAuthentication(database, store);
        if (options.checkHash() && !meta.containsKey(Schema.STORAGE_VERSION)) {
            listener.warn(
                    "a snapshot of etcd 3.5 or older holds no keys of the v2 API; if etcd ran with --enable-v2, these"
                            + " are not imported");
        }
        if (options.migration()) {
            beginMigration(store);
        }
        return store.finish(compactedRevision(meta));
    }

    private void beginMigration(StoreImport store) {
        store.beginMigration();
        listener.warn("no lease expires in the new cluster until 'cairn migrate' finishes, provided that"
                + " you start it within "
                + TimeUnit.SECONDS.toMinutes(MIGRATION.ttlSeconds())
                + " minutes of starting the peers; to skip the migration, run: cairn lease revoke "
                + Long.toHexString(MIGRATION.id()));
    }

    private void advance(long more) {
        long step = Math.max(1, bytes / STEPS);
        if ((read + more) / step > read / step) {
            listener.progress("reading " + file, read + more, bytes);
        }
        read += more;
    }

    /**
     * Returns the compacted revision, or -1 if there is none. A compaction that was only scheduled counts too, and the
     * store completes it, as etcd would.
     */
    private static long compactedRevision(Map<String, byte[]> meta) {
        long compacted = -1;
        for (String name : List.of(Schema.SCHEDULED_COMPACTION, Schema.FINISHED_COMPACTION)) {
            if (meta.containsKey(name)) {
                compacted = Math.max(compacted, Schema.number(meta.get(name)));
            }
        }
        return compacted;
    }

    /**
     * Imports the users and roles. etcd stores no token key, so one is derived from the users and their salted password
     * hashes. Members restored independently thus get the same key, and it cannot be computed without the file.
     */
    private static void readAuthentication(BoltFile database, StoreImport store) throws IOException {
        MessageDigest secret = sha256();
        database.forEach(Schema.USERS, (name, value) -> {
            secret.update(value);
            User user = User.parseFrom(value);
            PasswordHash password =
                    new PasswordHash(Bytes.unsafeWrap(user.getPassword().toByteArray()));
            store.user(text(name), user.getOptions().getNoPassword(), password, user.getRolesList());
        });
        database.forEach(
                Schema.ROLES,
                (name, value) -> store.role(
                        text(name),
                        Role.parseFrom(value).getKeyPermissionList().stream()
                                .map(AuthRoles::fromWirePermission)
                                .toList()));
        Map<String, byte[]> auth = table(database, Schema.AUTH);
        byte[] enabled = auth.getOrDefault(Schema.AUTH_ENABLED, new byte[0]);
        byte[] revision = auth.get(Schema.AUTH_REVISION);
        store.authentication(
                revision == null ? 1 : Schema.number(revision),
                enabled.length == 1 && enabled[0] == 1 ? new TokenKey(Bytes.unsafeWrap(secret.digest())) : null);
    }

    static Map<String, byte[]> table(BoltFile database, String bucket) throws IOException {
        Map<String, byte[]> rows = new HashMap<>();
        database.forEach(bucket, (key, value) -> rows.put(text(key), value));
        return rows;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
