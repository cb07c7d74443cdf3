package io.cairn.store.users;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequestId;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.keys.Compare;
import io.cairn.store.keys.Txn;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.logs.AcquireCursor;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.logs.Retain;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Retention;
import io.cairn.store.model.TokenKey;
import io.cairn.store.sessions.OpenSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how much of the shared limits one user can consume. Ana owns the prefix "a". Bob owns the prefix "b" and may
 * read every key.
 */
@Tag("thorough")
class SharesOfUsersTest {
    private static final PasswordHash HASH = new PasswordHash(Bytes.utf8("$2a$10$a-hash"));
    private static final Bytes ZERO = Bytes.EMPTY.next();

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory.resolve("store"), EntryLimit.BYTES_MIN);
        fixture.timeMillis = 1000;
        fixture.apply(new AddUser("root", false, HASH), new GrantRole("root", "root"));
        addUser("ana", "a");
        addUser("bob", "b");
        fixture.apply(
                new GrantPermission("bob", new Permission(Permission.Type.READ, ZERO, ZERO)),
                new EnableAuth(new TokenKey(Bytes.utf8("key"))));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void addUser(String name, String prefix) {
        KeyRange own = KeyRange.prefix(Bytes.utf8(prefix));
        fixture.apply(
                new AddUser(name, false, HASH),
                new AddRole(name),
                new GrantRole(name, name),
                new GrantPermission(name, new Permission(Permission.Type.READWRITE, own.start(), own.end())));
    }

    private void upgrade() {
        fixture.apply(new Upgrade(ClusterVersion.V1_1, null));
    }

    private static Envelope by(String user, Command command) {
        return Envelope.of(command).with(new Principal(user, HASH.id()));
    }

    private Outcome acquire(String user, LogSelector logs, String name) {
        return fixture.applyOne(by(user, new AcquireCursor(new CursorId(logs, name), OptionalLong.empty())));
    }

    /** Creates cursors until one is rejected, and returns the number created. */
    private long fill(String user, String log) {
        return IntStream.range(0, 2000)
                .takeWhile(i -> acquire(user, LogSelector.log(log), log + user + i) instanceof Outcome.Cursor)
                .count();
    }

    private void retainOne(boolean waitsForCursors) {
        fixture.apply(by("ana", new Retain("a", new Retention(1, 0, 0, waitsForCursors))));
    }

    private static Outcome.Reason reason(Outcome outcome) {
        return ((Outcome.Rejected) outcome).reason();
    }

    @Test
    void shouldLeaveCursorsForOtherUsersAndForAdministrators() {
        upgrade();

        assertThat(List.of(fill("ana", "a"), fill("bob", "b"), fill("root", "r")))
                .containsExactly(672L, 168L, 184L);
        assertThat(acquire("ana", LogSelector.log("a"), "aana0"))
                .as("one that exists")
                .isInstanceOf(Outcome.Cursor.class);
    }

    @Test
    void shouldNotLetAReaderHoldBackRetentionOrDeletion() {
        upgrade();
        retainOne(true);
        acquire("bob", LogSelector.log("a"), "b");

        fixture.apply(by("ana", Fixture.append("a", 0, "1", "2", "3")));

        assertThat(fixture.log("a").first()).isEqualTo(3);
        assertThat(acquire("bob", LogSelector.log("a"), "b"))
                .as("the reader is told")
                .isInstanceOf(Outcome.Gap.class);
        assertThat(fixture.applyOne(by("ana", new DeleteLog("a", false)))).isInstanceOf(Outcome.Trimmed.class);
    }

    @Test
    void shouldWaitForAReadersCursorOnceAWriterHasAcquiredIt() {
        upgrade();
        retainOne(true);
        acquire("bob", LogSelector.log("a"), "b");
        acquire("root", LogSelector.log("a"), "b");
        acquire("bob", LogSelector.log("a"), "b");

        fixture.apply(by("ana", Fixture.append("a", 0, "1", "2", "3")));

        assertThat(fixture.log("a").first()).isEqualTo(1);
    }

    @Test
    void shouldKeepWaitingForACursorFromBeforeTheUpgrade() {
        retainOne(true);
        acquire("bob", LogSelector.log("a"), "b");
        upgrade();
        acquire("bob", LogSelector.log("a"), "b");

        fixture.apply(by("ana", Fixture.append("a", 0, "1", "2", "3")));

        assertThat(fixture.log("a").first()).isEqualTo(1);
    }

    @Test
    void shouldApplySmallAppendsToALogWithManyCursorsAndTrimItWithinASecond() {
        upgrade();
        retainOne(false);
        fill("root", "a");

        List<Outcome> outcomes = fixture.apply(Stream.generate(() -> by("ana", Fixture.append("a", 0, "x")))
                .limit(2000)
                .toList());
        fixture.timeMillis += 1000;
        fixture.apply(new Tick());

        assertThat(outcomes).allMatch(Outcome.Appended.class::isInstance);
        assertThat(fixture.log("a").first()).isEqualTo(2000);
        assertThat(acquire("root", LogSelector.log("a"), "aroot7")).isInstanceOf(Outcome.Gap.class);
    }

    @Test
    void shouldLetAReaderOfAllKeysUseTheEmptyPrefixOfLogs() {
        assertThat(reason(acquire("bob", LogSelector.prefix(""), "b")))
                .as("as in 1.0")
                .isEqualTo(Outcome.Reason.PERMISSION_DENIED);
        upgrade();

        assertThat(acquire("bob", LogSelector.prefix(""), "b")).isInstanceOf(Outcome.Cursor.class);
        assertThat(reason(acquire("ana", LogSelector.prefix(""), "a"))).isEqualTo(Outcome.Reason.PERMISSION_DENIED);
    }

    @Test
    void shouldCountEachUsersLeasesUntilTheyEnd() {
        upgrade();
        fixture.apply(
                by("ana", new LeaseGrant(1, 60)),
                by("ana", new LeaseGrant(2, 60)),
                by("ana", new LeaseGrant(2, 60)),
                by("bob", new LeaseGrant(3, 60)));
        fixture.apply(by("bob", new LeaseRevoke(1)));

        try (View view = fixture.store.view()) {
            assertThat(List.of(view.leasesOf("ana"), view.leasesOf("bob"))).containsExactly(1L, 1L);
        }
    }

    @Test
    void shouldKeepAnotherUsersSessionThroughAFloodOfNewOnes() {
        upgrade();
        long slot = ((Outcome.SessionOpened) fixture.applyOne(by("bob", new OpenSession(7)))).slot();

        for (int entry = 0; entry < 40; entry++) {
            fixture.apply(Stream.generate(() -> by("ana", new OpenSession(8)))
                    .limit(1000)
                    .toList());
        }

        assertThat(fixture.applyOne(by("bob", Fixture.put("b", "")).with(new RequestId(slot, 7, 1))))
                .isInstanceOf(Outcome.Put.class);
    }

    @Test
    void shouldBoundTheKeysThatOneUserExaminesInAnEntry() {
        upgrade();
        fixture.apply(IntStream.range(0, 1000)
                .mapToObj(i -> by("ana", Fixture.put("a" + i, "")))
                .toList());
        Compare all = new Compare(
                KeyRange.prefix(Bytes.utf8("a")), Compare.Result.GREATER, Compare.Target.VERSION, 0, Bytes.EMPTY);
        Txn scan = new Txn(Collections.nCopies(100, all), List.of(), List.of());

        List<Outcome> outcomes =
                fixture.apply(by("ana", scan), by("ana", scan), by("bob", scan), by("root", scan), by("root", scan));

        assertThat(reason(outcomes.get(1))).isEqualTo(Outcome.Reason.ENTRY_FULL);
        assertThat(outcomes).filteredOn(Outcome.Txn.class::isInstance).hasSize(4);
    }
}
