package io.cairn.server.etcd.snapshotfile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.server.etcd.snapshotfile.SnapshotReader.Options;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Lease;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Records;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.Versions;
import io.cairn.store.offline.UserDataExport;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.users.AddRole;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.AuthView;
import io.cairn.store.users.EnableAuth;
import io.cairn.store.users.GrantPermission;
import io.cairn.store.users.GrantRole;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class SnapshotFileTest {
    private static final long LEASE = 0x8000_0000_0000_0007L;
    private static final int KEYS = 300;
    private static final int PLACES = 300;

    @TempDir
    Path directory;

    private Store store;
    private long last = 1;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(directory.resolve("store"), StoreOptions.DEFAULTS);
        store.applyConfiguration(
                new EntryId(1, 1), new Configuration(List.of(new Participant(1, "h:1", true)), List.of()));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void apply(Command... commands) {
        last++;
        store.apply(
                new EntryId(1, last),
                new Batch(
                        1,
                        1,
                        1,
                        last,
                        List.of(commands).stream().map(Envelope::of).toList()));
    }

    private void fill() {
        apply(new LeaseGrant(LEASE, 60));
        for (int i = 0; i < KEYS; i++) {
            apply(Put.of(Bytes.utf8("key" + i % 100), Bytes.utf8("value " + i)));
        }
        apply(new Put(Bytes.utf8("leased"), Bytes.utf8("x"), LEASE, false, false, false));
        apply(new Put(Bytes.utf8("no longer leased"), Bytes.utf8("x"), LEASE, false, false, false));
        apply(Put.of(Bytes.utf8("no longer leased"), Bytes.utf8("y")));
        apply(new DeleteRange(KeyRange.of(Bytes.utf8("key1"), Bytes.utf8("key2")), false));
        apply(new Compact(100, false));
    }

    private void addUsers() {
        apply(
                new AddRole("root"),
                new AddRole("app"),
                new GrantPermission(
                        "app", new Permission(Permission.Type.READWRITE, Bytes.utf8("app/"), Bytes.utf8("app0"))),
                new AddUser("root", false, new PasswordHash(Bytes.utf8("$2a$04$hash"))),
                new AddUser("cert", true, PasswordHash.NONE),
                new GrantRole("root", "root"),
                new GrantRole("cert", "app"),
                new EnableAuth(new TokenKey(Bytes.utf8("secret"))));
    }

    private Path save() throws Exception {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (SnapshotFile snapshot = new SnapshotFile(store.view())) {
            for (byte[] next = snapshot.next(5000); next.length > 0; next = snapshot.next(5000)) {
                all.writeBytes(next);
            }
            assertEquals(all.size(), snapshot.bytes(() -> true));
        }
        all.writeBytes(MessageDigest.getInstance("SHA-256").digest(all.toByteArray()));
        return Files.write(directory.resolve("snapshot.db"), all.toByteArray());
    }

    private View read(Path file, String name) throws IOException {
        return read(file, name, new Options(true, false));
    }

    private View read(Path file, String name, Options options) throws IOException {
        SnapshotReader.read(file, options, directory.resolve(name), new ImportListener() {
            @Override
            public void warn(String text) {}

            @Override
            public void progress(String step, long done, long total) {}
        });
        try (Store restored = Store.open(directory.resolve(name), StoreOptions.DEFAULTS)) {
            return restored.view();
        }
    }

    @Test
    void shouldContainEverythingExceptMembers() throws Exception {
        fill();
        addUsers();
        try (View saved = store.view();
                View restored = read(save(), "restored")) {
            assertEquals(saved.hash(0), restored.hash(0));
            assertEquals(saved.hash(200), restored.hash(200));
            assertEquals(saved.range(Range.of(KeyRange.all())), restored.range(Range.of(KeyRange.all())));
            assertEquals(60, Objects.requireNonNull(restored.lease(LEASE)).ttlSeconds());
            assertEquals(List.of(Bytes.utf8("leased")), restored.leaseKeys(LEASE));
            assertSameUsers(saved.auth(), restored.auth());
        }
    }

    @Test
    void shouldContainLogsAndTheStateMachine() throws Exception {
        Bytes longKey = Bytes.utf8("k".repeat(40_000));
        StateMachine machine = (command, transaction) -> {
            transaction.put(longKey, command);
            transaction.schedule(command, Instant.ofEpochMilli(9000));
            return command;
        };
        store.use(machine);
        apply(new Upgrade(ClusterVersion.latest(), Versions.Machine.of(machine)));
        store.apply(new EntryId(1, ++last), 5000, List.of());
        try (View restored = read(save(), "without data")) {
            assertEquals(store.status().versions(), restored.versions());
        }

        apply(new Submit(Bytes.utf8("v")));
        for (int i = 0; i < KEYS; i++) {
            apply(new Append("orders", Records.of(List.of(Bytes.utf8("order " + i))), 0));
        }
        apply(new Trim("orders", 7));
        try (View saved = store.view();
                View restored = read(save(), "restored")) {
            assertEquals(saved.logs().info("orders"), restored.logs().info("orders"));
            assertEquals(Bytes.utf8("v"), restored.machineKeys().get(longKey));
            assertEquals(exported(saved), exported(restored));
        }
        try (Store restored = Store.open(directory.resolve("restored"), StoreOptions.DEFAULTS)) {
            assertEquals(5000, restored.status().timeMillis());
            assertEquals(9000, restored.nextDueMillis());
        }
    }

    private static void assertSameUsers(AuthView saved, AuthView restored) {
        assertEquals(saved.revision(), restored.revision());
        assertEquals(saved.users(), restored.users());
        assertEquals(saved.roles(), restored.roles());
        for (String user : saved.users()) {
            assertEquals(saved.passwordOf(user), restored.passwordOf(user));
            assertEquals(saved.isWithoutPassword(user), restored.isWithoutPassword(user));
            assertEquals(saved.rolesOf(user), restored.rolesOf(user));
        }
        saved.roles().forEach(role -> assertEquals(saved.permissionsOf(role), restored.permissionsOf(role)));
        assertNotNull(restored.tokenKey(), "authentication stays on");
    }

    /** Members may be restored separately and must accept each other's tokens. */
    @Test
    void shouldGiveAllMembersTheSameKeyForTokens() throws Exception {
        addUsers();
        Path file = save();
        try (View one = read(file, "one");
                View two = read(file, "two")) {
            assertEquals(one.auth().tokenKey(), two.auth().tokenKey());
            assertEquals(one.stateHash(), two.stateHash());
        }
    }

    @Test
    void shouldRestoreAnEmptyStore() throws Exception {
        try (View saved = store.view();
                View restored = read(save(), "restored")) {
            assertEquals(saved.hash(0), restored.hash(0));
            assertEquals(1, restored.revision());
        }
    }

    @Test
    void shouldDetectAnyFlippedByte() throws Exception {
        fill();
        Path file = save();
        byte[] good = Files.readAllBytes(file);
        for (int at = 0; at < good.length; at += Math.max(1, good.length / PLACES)) {
            byte[] bad = good.clone();
            bad[at] ^= 0x01;
            Files.write(file, bad);
            IOException rejection = assertThrows(IOException.class, () -> read(file, "restored"), "byte " + at);
            assertTrue(String.valueOf(rejection.getMessage()).endsWith("is corrupt: its SHA-256 does not match"));
        }
    }

    @Test
    void shouldDetectTruncation() throws Exception {
        fill();
        Path file = save();
        byte[] good = Files.readAllBytes(file);
        for (int length = 0; length < good.length; length += Math.max(1, good.length / PLACES)) {
            Files.write(file, Arrays.copyOf(good, length));
            assertThrows(IOException.class, () -> read(file, "restored"), "cut to " + length);
        }
    }

    @Test
    void shouldDetectTrailingBytes() throws Exception {
        fill();
        Path file = save();
        byte[] good = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(good, good.length + 1));
        assertThrows(IOException.class, () -> read(file, "restored"));
    }

    @Test
    void shouldExplainHowToImportAPlainCopyOfADatabase() throws Exception {
        Path file = save();
        byte[] good = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(good, good.length - 32));
        IOException rejection = assertThrows(IOException.class, () -> read(file, "restored"));
        assertTrue(String.valueOf(rejection.getMessage()).contains("--skip-hash-check"), rejection.getMessage());
        read(file, "other", new Options(false, false)).close();
    }

    /** The second zip file has the layout that RKE uses. */
    @Test
    void shouldReadZipAndGzip() throws Exception {
        fill();
        byte[] snapshot = Files.readAllBytes(save());
        for (Path file : List.of(gzip(snapshot), zip(snapshot), zip(new byte[0], "{}".getBytes(UTF_8), snapshot))) {
            String name = "from-" + file.getFileName();
            try (View saved = store.view();
                    View restored = read(file, name)) {
                assertEquals(saved.hash(0), restored.hash(0));
            }
            assertFalse(Files.exists(directory.resolve(name + ".db")), "the unpacked file is gone");
        }
    }

    @Test
    void shouldReportWhatIsWrongWithACompressedFile() throws Exception {
        byte[] snapshot = Files.readAllBytes(save());
        assertRejected(" contains 2 etcd snapshots", zip(snapshot, snapshot));
        assertRejected(" does not contain an etcd snapshot", gzip(new byte[100]));
        assertRejected(" has no SHA-256", gzip(Arrays.copyOf(snapshot, snapshot.length - 32)));
        assertRejected(" is not an etcd database", Files.writeString(directory.resolve("text"), "some other format"));
        for (Path file : List.of(gzip(snapshot), zip(snapshot))) {
            byte[] complete = Files.readAllBytes(file);
            assertRejected(" is corrupt or truncated", Files.write(file, Arrays.copyOf(complete, complete.length / 2)));
        }
    }

    @Test
    void shouldStopUnpackingAtTheSpaceLimit() throws Exception {
        byte[] snapshot = Files.readAllBytes(save());
        Path target = directory.resolve("unpacked");
        for (Path file : List.of(gzip(snapshot), zip(snapshot))) {
            assertThrows(IOException.class, () -> new CompressedSnapshot(file).unpack(target, snapshot.length - 1));
            assertTrue(Files.size(target) < snapshot.length);
        }
    }

    @Test
    void shouldCreateTheMigrationLeaseOnlyForAMigration() throws Exception {
        apply(new LeaseGrant(Lease.MIGRATION.id(), 60));
        Path file = save();
        try (View plain = read(file, "plain");
                View following = read(file, "following", new Options(true, true))) {
            assertEquals(List.of(), plain.leases());
            assertEquals(List.of(Lease.MIGRATION), following.leases());
        }
    }

    private void assertRejected(String reason, Path file) {
        String message =
                assertThrows(IOException.class, () -> read(file, "refused")).getMessage();
        assertTrue(message.startsWith(file + reason), message);
    }

    private Path gzip(byte[] content) throws IOException {
        Path file = Files.createTempFile(directory, "", ".gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(content);
        }
        return file;
    }

    private Path zip(byte[]... entries) throws IOException {
        Path file = Files.createTempFile(directory, "", ".zip");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
            for (int i = 0; i < entries.length; i++) {
                out.putNextEntry(new ZipEntry("backup/" + i));
                out.write(entries[i]);
            }
        }
        return file;
    }

    private static List<Bytes> exported(View view) {
        List<Bytes> items = new ArrayList<>();
        try (UserDataExport export = view.exportUserData()) {
            for (byte[] item = export.next(); item != null; item = export.next()) {
                items.add(Bytes.unsafeWrap(item));
            }
        }
        return items;
    }
}
