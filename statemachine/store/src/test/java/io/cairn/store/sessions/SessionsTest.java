package io.cairn.store.sessions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequestId;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Retention;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AddRole;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.EnableAuth;
import io.cairn.store.users.GrantPermission;
import io.cairn.store.users.GrantRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionsTest {
    private static final long NONCE = 7;
    private static final Put PUT = Fixture.put("a", "1");

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory.resolve("store"));
        assertEquals(new Outcome.SessionOpened(1, 0), fixture.applyOne(new OpenSession(NONCE)));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static Envelope write(long sequence, Command command) {
        return Envelope.of(command).with(new RequestId(0, NONCE, sequence));
    }

    private void assertExpired(Envelope command) {
        assertEquals(new Outcome.SessionExpired(fixture.store.status().revision()), fixture.applyOne(command));
    }

    @Test
    void shouldGiveCopiesTheFirstOutcome() {
        fixture.apply(PUT, Fixture.put("b", "2"));
        Txn inner = new Txn(List.of(), List.of(new DeleteRange(KeyRange.single(Bytes.utf8("b")), true)), List.of());
        Put previous = new Put(Bytes.utf8("a"), Bytes.EMPTY, 0, true, false, false);
        Envelope txn = write(
                1,
                new Txn(
                        List.of(),
                        List.of(Range.of(KeyRange.all()), previous, Fixture.put("c", "3"), inner),
                        List.of()));
        List<Outcome> outcomes = fixture.apply(txn, Envelope.of(PUT), txn);
        assertInstanceOf(Outcome.Txn.class, outcomes.get(0));
        assertEquals(outcomes.get(0), outcomes.get(2), "in the same entry");
        assertEquals(outcomes.get(0), fixture.applyOne(txn));
        assertEquals(5, fixture.store.status().revision());
    }

    private static Envelope pipelined(long sequence, long expected) {
        return Envelope.of(Fixture.append("log", expected, "r" + sequence))
                .with(new RequestId(0, NONCE, sequence, true));
    }

    @Test
    void shouldGiveEachPipelinedAppendThatMayBeInFlightItsFirstOutcome() {
        fixture.apply(write(1, Fixture.append("log", 0, "r1")));
        List<Outcome> first = fixture.apply(pipelined(2, 0), pipelined(3, 0), pipelined(4, 0), pipelined(5, 0));

        assertEquals(first, fixture.apply(pipelined(2, 0), pipelined(3, 0), pipelined(4, 0), pipelined(5, 0)));
        assertEquals(first.get(0), fixture.applyOne(write(2, Fixture.append("log", 0, "r2"))), "on another stream");
        assertExpired(write(1, Fixture.append("log", 0, "r1")));
        assertEquals(6, fixture.log("log").next());
    }

    @Test
    void shouldApplyAPipelinedAppendOnlyDirectlyAfterASuccessfulAppend() {
        assertExpired(pipelined(1, 0));
        fixture.apply(write(1, Fixture.append("log", 0, "r1")));
        assertExpired(pipelined(3, 0));
        assertInstanceOf(Outcome.WrongPosition.class, fixture.applyOne(pipelined(2, 99)));
        assertExpired(pipelined(3, 0));
        assertEquals(2, fixture.log("log").next());
    }

    @Test
    void shouldRememberInASnapshot() throws IOException {
        Outcome first = fixture.applyOne(write(1, PUT));
        fixture.store.writeCheckpoint(directory.resolve("snapshot"));
        try (Fixture other = new Fixture(directory.resolve("other"))) {
            assertTrue(other.store.install(directory.resolve("snapshot")));
            other.index = fixture.index;
            other.sequence = fixture.sequence;
            assertEquals(first, other.applyOne(write(1, PUT)));
        }
    }

    @Test
    void shouldRememberAfterARestart() throws IOException {
        Outcome first = fixture.applyOne(write(1, PUT));
        fixture.close();
        fixture = new Fixture(directory.resolve("store"));
        assertEquals(first, fixture.applyOne(write(1, PUT)));
    }

    @Test
    void shouldIgnoreLateCopies() {
        fixture.apply(write(1, PUT), write(3, PUT));
        assertExpired(write(1, PUT));
        assertExpired(write(2, PUT));
    }

    @Test
    void shouldIgnoreMadeUpIds() {
        assertExpired(write(0, PUT));
        assertExpired(Envelope.of(PUT).with(new RequestId(1, NONCE, 1)));
    }

    @Test
    void shouldNotApplyAgainAfterTheSessionWasEvicted() {
        Outcome first = fixture.applyOne(write(1, PUT));
        fixture.apply(
                LongStream.range(1, Sessions.SLOTS).mapToObj(OpenSession::new).toArray(Command[]::new));
        assertEquals(first, fixture.applyOne(write(1, PUT)));
        assertEquals(new Outcome.SessionOpened(2, 0), fixture.applyOne(new OpenSession(NONCE + 1)));
        assertExpired(write(1, PUT));
    }

    @Test
    void shouldRememberALargeOutcomeOnlyAsApplied() {
        fixture.applyOne(Fixture.put("a", "x".repeat(Sessions.OUTCOME_BYTES_MAX)));
        Envelope swap = write(1, new Put(Bytes.utf8("a"), Bytes.EMPTY, 0, true, false, false));
        assertInstanceOf(Outcome.Put.class, fixture.applyOne(swap));
        assertEquals(new Outcome.AlreadyApplied(3), fixture.applyOne(swap));
    }

    @Test
    void shouldObeyAlarmsButReturnTheOutcomeOfRetries() {
        Outcome first = fixture.applyOne(write(1, PUT));
        fixture.applyOne(new SetAlarm(new Alarm(Fixture.ORIGIN, Alarm.Type.NOSPACE, false), true));
        assertEquals(first, fixture.applyOne(write(1, PUT)));
        assertEquals(new Outcome.Rejected(2, Outcome.Reason.NO_SPACE), fixture.applyOne(write(2, PUT)));
        assertInstanceOf(Outcome.SessionOpened.class, fixture.applyOne(new OpenSession(1)), "to delete something");
    }

    @Test
    void shouldKeepUsersApartAndCheckTheirPermissions() {
        fixture.apply(
                new AddUser("root", true, PasswordHash.NONE),
                new GrantRole("root", "root"),
                new AddUser("eve", true, PasswordHash.NONE),
                new AddRole("a"),
                new GrantRole("eve", "a"),
                new GrantPermission("a", new Permission(Permission.Type.WRITE, Bytes.utf8("a"), Bytes.EMPTY)),
                new EnableAuth(new TokenKey(Bytes.utf8("key"))));
        Principal eve = new Principal("eve", 0);
        assertEquals(new Outcome.Rejected(1, Outcome.Reason.NO_USER), fixture.applyOne(new OpenSession(NONCE)));
        fixture.applyOne(Envelope.of(new OpenSession(NONCE)).with(eve));
        Envelope hers = Envelope.of(PUT).with(new RequestId(1, NONCE, 1));
        assertInstanceOf(Outcome.Put.class, fixture.applyOne(hers.with(eve)));
        assertExpired(hers.with(new Principal("root", 0)));
        Envelope forbidden = Envelope.of(Fixture.put("b", "1")).with(new RequestId(1, NONCE, 2));
        assertEquals(new Outcome.Rejected(2, Outcome.Reason.PERMISSION_DENIED), fixture.applyOne(forbidden.with(eve)));
    }

    /** Version 1.0.0 keeps these outcomes when it converts the backup of an unreleased build. */
    @Test
    void shouldReadTheOutcomesThatAConvertedClusterCanHold() {
        byte[] trimmed = {6, 1, 1, 'a', 2, 4, 20, 9, 0, 0};

        assertEquals(
                new Outcome.Trimmed(1, new LogInfo("a", 2, 4, 20, new Retention(9, 0, 0))),
                OutcomeCodec.read(new ByteReader(trimmed)));
        assertInstanceOf(Outcome.Failed.class, OutcomeCodec.read(new ByteReader(new byte[] {9, 1})));
        assertInstanceOf(Outcome.Failed.class, OutcomeCodec.read(new ByteReader(new byte[] {10, 1})));
    }
}
