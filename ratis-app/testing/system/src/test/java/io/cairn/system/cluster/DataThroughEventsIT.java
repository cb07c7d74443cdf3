package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.chaos.cluster.JournalJar;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Cursor;
import io.cairn.client.Follower;
import io.cairn.client.KeyRange;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.PutOptions;
import io.cairn.client.Start;
import io.cairn.client.admin.Auth;
import io.cairn.client.admin.Backups;
import io.cairn.common.Bytes;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.ServerAddress;
import io.cairn.tools.restore.NewCluster;
import io.cairn.tools.restore.ReplayMachine;
import io.cairn.tools.restore.RestoreOptions;
import io.cairn.tools.restore.Restorer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that each kind of data survives each event in the table of docs/concepts.md, on three real peers.
 */
@Tag("slow") // Covered in the push tier by RestoredLogsTest, CursorRulesTest, UserDataTest, LogServiceIT
@Tag("storage")
class DataThroughEventsIT {
    private static final int QUOTA_BYTES = 8 << 20;
    private static final Duration TIMER_DELAY = Duration.ofSeconds(5);

    /**
     * The retention of a log and the delay of a timer in a cluster that is restored. Neither may be due before the
     * backup has been saved, which takes several seconds on a busy host.
     */
    private static final Duration RETENTION = Duration.ofSeconds(30);

    enum Event {
        /** All peers are killed simultaneously. */
        CRASH,
        /** A peer is wiped and gets a snapshot. */
        INSTALL,
        /** A peer's tables are corrupted. */
        REPAIR,
        /**
         * All peers are lost. A backup that lacks the last writes is restored after timers and retention have become
         * due.
         */
        RESTORE,
        QUOTA,
        /** The leader's clock is a year ahead. */
        WRONG_CLOCK,
        /** The application's user loses its role. */
        REVOKED_ACCESS
    }

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Event event;
    private Cluster cluster;

    /** The peer that the event hits, and that all clients use. */
    private PeerProcess peer;

    private CairnClient root;
    private CairnClient app;
    private long lease;
    private List<LogRecord> records;
    private Follower follower;
    private Cursor cursor;
    private long lostSequence;

    @ParameterizedTest
    @EnumSource
    void shouldKeepEachKindOfData(Event which) throws Exception {
        event = which;
        List<ServerAddress> addresses = new ArrayList<>();
        for (String name : List.of("n1", "n2", "n3")) {
            addresses.add(event == Event.WRONG_CLOCK ? OwnClocks.address(directory, name) : ServerAddress.onLoopback());
        }
        cluster = clusters.of(
                        addresses,
                        directory,
                        JournalJar.write(directory),
                        "--quota-backend-bytes=" + QUOTA_BYTES,
                        "--bcrypt-cost=4")
                .start();
        peer = cluster.awaitLeader();
        try (CairnClient asRoot = connect("root");
                CairnClient asApp = connect("app")) {
            root = asRoot;
            app = asApp;
            fill();
            happen();
            assertAll(this::keys, this::leases, this::logs, this::cursors, this::machine, this::timers, this::users);
        }
    }

    private CairnClient connect(String user) {
        return CairnClient.builder(List.of(peer.address().clientUrl()))
                .discoverEndpoints(false)
                .user(user, "secret")
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG)
                .build();
    }

    private void fill() throws InterruptedException {
        for (String name : List.of("root", "app")) {
            root.auth().addUser(name, "secret");
            root.auth().addRole(name);
            root.auth().grantRole(name, name);
        }
        for (String prefix : List.of("app/", "cairn:machine")) {
            root.auth()
                    .grantPermission(
                            "app", new Auth.Permission(Auth.Permission.Kind.READ_WRITE, KeyRange.prefix(prefix)));
        }
        root.auth().enable();
        app.kv().put("app/key", "kept");
        lease = app.leases().grant(3600).id();
        app.kv().put(Bytes.utf8("app/leased"), Bytes.EMPTY, PutOptions.DEFAULTS.lease(lease));
        app.log("app/log/1").retain(Log.Retention.NONE.age(event == Event.RESTORE ? RETENTION : Duration.ofDays(1)));
        Stream.of("1", "2").forEach(log -> app.log("app/log/" + log).append("kept"));
        app.log("app/log/1").append("kept in a blob file".repeat(100));
        records = app.logs("app/log/").read(Start.OLDEST).toList();
        follower = app.logs("app/log/").follow(Start.END);
        cursor = app.logs("app/log/").cursor("app/cursor");
        cursor.commit(cursor.next());
        Await.until("the follower is accepted", follower::isConnected);
        app.machine().submit("journal schedule 1 tomorrow " + Duration.ofDays(1).toMillis());
        Duration soon = event == Event.RESTORE ? RETENTION : TIMER_DELAY;
        app.machine().submit("journal schedule 2 soon " + soon.toMillis());
    }

    private void happen() throws Exception {
        switch (event) {
            case CRASH -> cluster.peers().forEach(PeerProcess::kill);
            case INSTALL -> {
                peer.kill();
                peer.wipe();
            }
            case REPAIR -> damageTables();
            case RESTORE -> restore();
            case QUOTA -> fillQuota();
            case WRONG_CLOCK -> OwnClocks.set(directory, peer, Duration.ofDays(365));
            case REVOKED_ACCESS -> {
                // A cursor commits only a record that it has returned.
                assertEquals(records.get(1), next(cursor));
                root.auth().revokeRole("app", "app");
            }
        }
        cluster.start();
    }

    private void damageTables() throws IOException {
        peer.terminate();
        peer.exitCode(Await.LONG);
        for (Path file : Directories.files(peer.data().resolve("store"))) {
            if (file.toString().matches(".*\\.(sst|blob)")) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
        }
    }

    private void restore() throws IOException {
        Path backup = root.backups()
                .save(peer.address().clientUrl(), directory.resolve("backups"), Await.LONG, (done, all) -> {})
                .directory();
        Instant overdue = Instant.now().plus(RETENTION);
        app.kv().put("app/key", "lost");
        cursor.commit(next(cursor));
        assertEquals(records.get(2), next(cursor));
        app.log("app/log/2").append("lost");
        lostSequence = app.log("app/log/2")
                .read(Start.last(1))
                .findFirst()
                .orElseThrow()
                .sequence();
        cluster.peers().forEach(PeerProcess::kill);
        cluster.peers().forEach(PeerProcess::wipe);
        Await.until("records and a timer are overdue", () -> Instant.now().isAfter(overdue));
        Map<String, Path> directories =
                cluster.peers().stream().collect(Collectors.toMap(PeerProcess::name, PeerProcess::data));
        NewCluster members = NewCluster.of(cluster.initialCluster(), directory);
        new Restorer()
                .restore(
                        backup.toString(),
                        new NewCluster(members.addresses(), directories, members.token(), members.bumpRevision(), true),
                        RestoreOptions.DEFAULTS.machine(ReplayMachine.KEPT));
    }

    private void fillQuota() {
        Await.until("the timer has fired", () -> fired("soon") == 1);
        assertFails(
                Kind.NO_SPACE,
                () -> Stream.generate(() -> Bytes.unsafeWrap(new byte[QUOTA_BYTES / 16]))
                        .limit(32)
                        .forEach(root.log("filler")::append));
        Await.until(
                "the alarm is raised",
                () -> !root.maintenance().alarms().alarms().isEmpty());
    }

    private static void assertFails(Kind kind, Executable call) {
        assertEquals(kind, assertThrows(CairnException.class, call).kind());
    }

    /** Checks the outcome of an application write that needs more space. */
    private void assertGrows(Executable write) throws Throwable {
        switch (event) {
            case QUOTA -> assertFails(Kind.NO_SPACE, write);
            case REVOKED_ACCESS -> assertFails(Kind.PERMISSION_DENIED, write);
            default -> write.execute();
        }
    }

    private void keys() throws Throwable {
        assertEquals("kept", root.kv().get("app/key").orElseThrow().value().text());
        assertGrows(() -> app.kv().put("app/key", "new"));
    }

    private void leases() {
        assertEquals(
                List.of(Bytes.utf8("app/leased")),
                root.leases().timeToLive(lease, true).keys());
        if (event == Event.REVOKED_ACCESS) {
            assertFails(Kind.PERMISSION_DENIED, () -> app.leases().revoke(lease));
        } else {
            app.leases().revoke(lease);
            assertEquals(Optional.empty(), root.kv().get("app/leased"));
        }
    }

    private void logs() throws Throwable {
        assertEquals(records, root.logs("app/log/").read(Start.OLDEST).toList());
        assertGrows(() -> app.log("app/log/2").appendAt(2, List.of(Bytes.utf8("new"))));
        switch (event) {
            case QUOTA -> assertTrue(follower.isConnected());
            case REVOKED_ACCESS -> assertFails(Kind.PERMISSION_DENIED, () -> follower.poll(Await.LONG));
            case RESTORE -> {
                assertFails(Kind.OTHER_HISTORY, () -> Stream.of(1, 2).forEach(attempt -> next(follower)));
                assertFails(Kind.OTHER_HISTORY, () -> app.logs("app/log/").read(Start.after(lostSequence)));
                assertTrue(
                        app.log("app/log/2").read(Start.last(1)).allMatch(record -> record.sequence() > lostSequence));
            }
            default -> {
                LogRecord appended = next(follower);
                assertEquals("new", appended.value().text());
                assertTrue(appended.time().isBefore(Instant.now().plusSeconds(60)), appended.toString());
            }
        }
    }

    private static LogRecord next(Follower from) {
        try {
            return from.poll(Await.LONG).orElseThrow();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void cursors() {
        assertEquals(
                List.of(records.get(0).sequence()),
                root.logs("app/").cursors().stream().map(Cursor.Info::after).toList());
        switch (event) {
            case REVOKED_ACCESS -> assertFails(Kind.PERMISSION_DENIED, () -> cursor.commit(records.get(1)));
            case RESTORE -> {
                assertFails(Kind.FENCED, () -> cursor.commit(records.get(2)));
                assertEquals(records.get(1), next(app.logs("app/log/").cursor("app/cursor")));
            }
            default -> cursor.commit(next(cursor));
        }
    }

    private void machine() throws Throwable {
        assertTrue(Long.parseLong(root.machine().query("journal").text()) >= 3);
        assertGrows(() -> app.machine().submit("journal step 3"));
    }

    private void timers() {
        if (event == Event.RESTORE) {
            assertEquals(
                    new Backups.Overdue(true, true, 1, 2, 1, List.of("app/log/1")),
                    root.backups().overdue());
            assertEquals(0, fired("soon"));
            root.backups().releaseOverdue();
            Await.until("the records expire", () -> root.log("app/log/1").info().first() == 3);
        }
        Await.until("the timer fires", () -> fired("soon") > 0);
        assertEquals(List.of(1L, 0L), List.of(fired("soon"), fired("tomorrow")));
    }

    private long fired(String timer) {
        return root.log("journal")
                .read(Start.OLDEST)
                .filter(record -> record.value().text().equals("journal fired " + timer))
                .count();
    }

    private void users() {
        assertEquals(
                event == Event.REVOKED_ACCESS ? List.of() : List.of("app"),
                root.auth().rolesOf("app").names());
        try (CairnClient again = connect("app")) {
            assertFails(Kind.PERMISSION_DENIED, () -> again.kv().get("other"));
        }
    }
}
