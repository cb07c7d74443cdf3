package io.cairn.store.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequestId;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.Compare;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.leases.LeaseExpire;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.logs.LogWrite;
import io.cairn.store.logs.Retain;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.MachinePermissions;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Permission.Type;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Retention;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.Versions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Access control. Eve may read and write the prefix "e", and write "w". */
class AccessTest {
    private static final PasswordHash ROOTS = new PasswordHash(Bytes.utf8("$2a$10$the-hash-of-root"));
    private static final PasswordHash EVES = new PasswordHash(Bytes.utf8("$2a$10$the-hash-of-eve"));
    private static final Principal ROOT = new Principal("root", ROOTS.id());
    private static final Principal EVE = new Principal("eve", EVES.id());
    private static final Bytes E = Bytes.utf8("e");
    private static final Bytes F = Bytes.utf8("f");
    private static final Bytes W = Bytes.utf8("w");
    private static final EnableAuth ENABLE = new EnableAuth(new TokenKey(Bytes.utf8("key")));

    @TempDir
    private Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory.resolve("store"));
        fixture.apply(users().toArray(Command[]::new));
    }

    private static List<Command> users() {
        return List.of(
                new AddUser("root", false, ROOTS),
                new GrantRole("root", "root"),
                new AddUser("eve", false, EVES),
                new AddRole("e"),
                new GrantRole("eve", "e"),
                new GrantPermission("e", new Permission(Type.READWRITE, E, F)),
                new GrantPermission("e", new Permission(Type.WRITE, W, Bytes.EMPTY)));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private @Nullable Reason reason(Command command) {
        return fixture.applyOne(command) instanceof Outcome.Rejected rejected ? rejected.reason() : null;
    }

    private @Nullable Reason by(Principal who, Command command) {
        return by(who, Envelope.of(command));
    }

    private @Nullable Reason by(Principal who, Envelope sent) {
        return fixture.applyOne(sent.with(who)) instanceof Outcome.Rejected rejected ? rejected.reason() : null;
    }

    private static Put put(String key, long lease, boolean previous) {
        return new Put(Bytes.utf8(key), Bytes.EMPTY, lease, previous, false, false);
    }

    private static Txn txn(Operation... operations) {
        return new Txn(List.of(), List.of(operations), List.of());
    }

    @Test
    void shouldAllowEverythingWhileAuthIsOff() {
        assertNull(reason(Fixture.put("a", "1")));
        assertNull(by(EVE, Fixture.put("a", "1")), "the user of a command does not matter");
        assertNull(by(new Principal("nobody", 7), new DeleteUser("eve")));
    }

    @Test
    void shouldNeedAUserRootWithTheRole() {
        fixture.applyOne(new RevokeRole("root", "root"));
        assertEquals(Reason.ROOT_WITHOUT_ROLE, reason(ENABLE));
        fixture.applyOne(new DeleteUser("root"));
        assertEquals(Reason.ROOT_NOT_FOUND, reason(ENABLE));
        assertNull(reason(Fixture.put("a", "1")));
    }

    @Test
    void shouldKeepRootAndItsRoleWhileItIsOn() {
        fixture.applyOne(new AddRole("root"));
        fixture.applyOne(ENABLE);
        assertEquals(Reason.ROOT_NEEDED, by(ROOT, new DeleteUser("root")));
        assertEquals(Reason.ROOT_NEEDED, by(ROOT, new RevokeRole("root", "root")));
        assertEquals(Reason.ROOT_NEEDED, by(ROOT, new DeleteRole("root")));
        assertNull(by(ROOT, new DisableAuth()));
        assertNull(reason(new DeleteRole("root")));
        assertNull(reason(new DeleteUser("root")));
    }

    /**
     * Such commands were proposed before authentication was enabled, or by a peer that had not yet applied that change.
     */
    @Test
    void shouldRejectUnauthenticatedClientCommands() {
        fixture.applyOne(ENABLE);
        assertEquals(Reason.NO_USER, reason(Fixture.put("a", "1")));
        assertEquals(Reason.NO_USER, reason(Fixture.delete("a")));
        assertEquals(Reason.NO_USER, reason(txn(put("a", 0, false))));
        assertEquals(Reason.NO_USER, reason(new LeaseGrant(7, 10)));
        assertEquals(Reason.NO_USER, reason(new LeaseRevoke(7)));
        assertEquals(Reason.NO_USER, reason(new Compact(1)));
        assertEquals(Reason.NO_USER, reason(new DisableAuth()));
        assertEquals(Reason.NO_USER, reason(new SetAlarm(new Alarm(1, Alarm.Type.NOSPACE, false), true)));
        assertNull(reason(txn()), "as in etcd, one who wants nothing may have it");
    }

    @Test
    void shouldRequireWritePermissionOnTheNameOfALogAndReadPermissionToRemoveRecords() {
        fixture.apply(new GrantPermission("e", new Permission(Type.READ, F, Bytes.EMPTY)), ENABLE);

        for (Function<String, LogWrite> write : List.<Function<String, LogWrite>>of(
                log -> Fixture.append(log, 0, "x"),
                log -> new Trim(log, 1),
                log -> new Retain(log, Retention.NONE),
                log -> new DeleteLog(log, true))) {
            assertNull(by(EVE, (Command) write.apply("events")));
            if (write.apply("w") instanceof Append append) {
                assertNull(by(EVE, append));
            } else {
                assertDeniedInEveryForm(write.apply("w"));
            }
            assertDeniedInEveryForm(write.apply("f"));
        }
        assertEquals(1, fixture.log("f").next());
    }

    @Test
    void shouldRequireWritePermissionOnTheKeyOfTheStateMachine() {
        StateMachine echo = (command, transaction) -> command;
        fixture.store.use(echo);
        fixture.apply(new Upgrade(ClusterVersion.latest(), Versions.Machine.of(echo)), ENABLE);
        Submit submit = new Submit(E);
        Bytes key = MachinePermissions.KEY;

        by(ROOT, new GrantPermission("e", new Permission(Type.READ, key, Bytes.EMPTY)));
        assertDeniedInEveryForm(submit);
        by(ROOT, new GrantPermission("e", new Permission(Type.WRITE, key, Bytes.EMPTY)));
        assertNull(by(EVE, submit));
    }

    private void assertDeniedInEveryForm(Operation operation) {
        Txn untakenBranch = new Txn(List.of(), List.of(), List.of(txn(operation)));
        Envelope once = Envelope.of((Command) operation).with(new RequestId(0, 7, 1));
        for (Envelope command : List.of(Envelope.of((Command) operation), Envelope.of(untakenBranch), once)) {
            assertEquals(Reason.PERMISSION_DENIED, by(EVE, command), command.toString());
            assertEquals(Reason.NO_USER, by(null, command), command.toString());
        }
    }

    @Test
    void shouldLetPeersDoWhatTheyDecideThemselves() {
        fixture.apply(new LeaseGrant(7, 10), put("a", 7, false), ENABLE);
        long granted = fixture.index;
        assertNull(reason(new LeaseExpire(7, granted, 1)));
        assertEquals(List.of(), fixture.all(), "a lease takes its keys along, whoever may write them");
        assertNull(reason(new Compact(2, true)));
        assertNull(reason(new SetAlarm(new Alarm(1, Alarm.Type.NOSPACE, true), true)));
    }

    @Test
    void shouldLetUsersDoWhatTheirRolesAllow() {
        fixture.applyOne(ENABLE);
        assertNull(by(EVE, put("e/1", 0, true)));
        assertNull(by(EVE, new DeleteRange(new KeyRange(E, F), true)));
        assertNull(by(EVE, put("w", 0, false)));
        assertNull(by(ROOT, put("a", 0, true)));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, put("a", 0, false)));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, put("w", 0, true)), "to see what was there is to read");
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, new DeleteRange(KeyRange.single(W), true)));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, new DeleteRange(new KeyRange(E, null), false)));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, new Compact(1)));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, new AddRole("mine")));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, new DisableAuth()));
    }

    @Test
    void shouldCheckBothBranchesOfTransactionsAtAnyDepth() {
        fixture.applyOne(ENABLE);
        Operation own = put("e", 0, true);
        Operation foreign = put("a", 0, false);
        for (int depth = 0; depth < 5; depth++) {
            assertNull(by(EVE, txn(own)), "depth " + depth);
            assertEquals(Reason.PERMISSION_DENIED, by(EVE, txn(foreign)), "depth " + depth);
            assertEquals(
                    Reason.PERMISSION_DENIED,
                    by(EVE, new Txn(List.of(), List.of(), List.of(foreign))),
                    "a branch that is not taken, depth " + depth);
            own = txn(own);
            foreign = txn(foreign);
        }
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, txn(put("w", 0, true))));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, txn(Range.of(KeyRange.single(W)))));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, guarded(W)), "to compare is to read");
        assertNull(by(EVE, guarded(E)));
    }

    private static Txn guarded(Bytes key) {
        Compare compare =
                new Compare(KeyRange.single(key), Compare.Result.EQUAL, Compare.Target.VERSION, 0, Bytes.EMPTY);
        return new Txn(List.of(compare), List.of(), List.of());
    }

    /** Attaching a key to a lease, or revoking the lease, affects when its other keys are deleted. */
    @Test
    void shouldRequirePermissionForEveryKeyOfALease() {
        fixture.apply(new LeaseGrant(7, 10), new LeaseGrant(8, 10), put("a", 7, false), put("e/8", 8, false), ENABLE);
        assertNull(by(EVE, put("e", 8, false)));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, put("e", 7, false)));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, txn(txn(put("e", 7, false)))));
        assertEquals(Reason.PERMISSION_DENIED, by(EVE, new LeaseRevoke(7)));
        assertNull(by(EVE, new LeaseRevoke(8)));
        assertEquals(Reason.LEASE_NOT_FOUND, by(EVE, new LeaseRevoke(9)));
        assertNull(by(EVE, new LeaseGrant(9, 10)));
        try (View view = fixture.store.view()) {
            assertEquals(Reason.PERMISSION_DENIED, view.denial(EVE, new RequiredPermission.ReadLease(7)));
            assertNull(view.denial(EVE, new RequiredPermission.ReadLease(9)));
            assertNull(view.denial(ROOT, new RequiredPermission.ReadLease(7)));
        }
    }

    /** All peers check permissions at apply time; permissions at proposal time do not matter. */
    @Test
    void shouldDecideByWhatTheCommandsBeforeItLeft() {
        fixture.applyOne(ENABLE);
        List<Outcome> outcomes = fixture.apply(
                Envelope.of(put("e", 0, false)).with(EVE),
                Envelope.of(new RevokePermission("e", E, F)).with(ROOT),
                Envelope.of(put("e", 0, false)).with(EVE),
                Envelope.of(new GrantPermission("e", new Permission(Type.WRITE, E, Bytes.EMPTY)))
                        .with(ROOT),
                Envelope.of(put("e", 0, false)).with(EVE),
                Envelope.of(new DeleteUser("eve")).with(ROOT),
                Envelope.of(put("e", 0, false)).with(EVE));
        List<@Nullable Reason> reasons = new ArrayList<>();
        outcomes.forEach(o -> reasons.add(o instanceof Outcome.Rejected rejected ? rejected.reason() : null));
        List<@Nullable Reason> expected = new ArrayList<>();
        expected.add(null);
        expected.add(null);
        expected.add(Reason.PERMISSION_DENIED);
        expected.add(null);
        expected.add(null);
        expected.add(null);
        expected.add(Reason.LOGGED_OUT);
        assertEquals(expected, reasons);
    }

    @Test
    void shouldInvalidateLoginsWithAnEarlierPassword() {
        fixture.applyOne(ENABLE);
        PasswordHash next = new PasswordHash(Bytes.utf8("$2a$10$the-hash-of-eves-next"));
        assertNull(by(EVE, put("e", 0, false)));
        assertNull(by(ROOT, new ChangePassword("eve", next)));
        assertEquals(Reason.LOGGED_OUT, by(EVE, put("e", 0, false)));
        assertNull(by(new Principal("eve", next.id()), put("e", 0, false)));
        assertNull(by(new Principal("eve", 0), put("e", 0, false)), "a certificate has no password");
        assertEquals(Reason.PERMISSION_DENIED, by(new Principal("nobody", 0), put("e", 0, false)));
    }

    @Test
    void shouldDecideReadsByTheirOwnView() {
        try (View before = fixture.store.view()) {
            fixture.applyOne(ENABLE);
            try (View then = fixture.store.view()) {
                by(ROOT, new DeleteUser("eve"));
                assertNull(before.denial(null, Range.permissionToRead(KeyRange.all())));
                assertNull(then.denial(EVE, Range.permissionToRead(new KeyRange(E, F))));
                assertEquals(Reason.NO_USER, then.denial(null, Range.permissionToRead(KeyRange.single(E))));
                assertEquals(Reason.PERMISSION_DENIED, then.denial(EVE, RequiredPermission.ADMIN));
            }
        }
        try (View after = fixture.store.view()) {
            assertEquals(Reason.LOGGED_OUT, after.denial(EVE, Range.permissionToRead(new KeyRange(E, F))));
            assertEquals(Reason.LOGGED_OUT, after.denial(EVE, RequiredPermission.USER));
        }
    }

    @Test
    void shouldDiscardTheTokenKeyWhenAuthIsDisabled() {
        assertNull(fixture.store.status().tokenKey());
        fixture.applyOne(ENABLE);
        by(ROOT, new EnableAuth(new TokenKey(Bytes.utf8("other"))));
        assertEquals(ENABLE.key(), fixture.store.status().tokenKey(), "tokens must stay good");
        by(ROOT, new DisableAuth());
        assertNull(fixture.store.status().tokenKey());
    }

    /**
     * One peer restarts after each entry, and another installs a checkpoint. Both must match a third peer that did
     * neither.
     */
    @Test
    void shouldDecideAlikeOnPeersThatRestartAndInstall() throws Exception {
        List<Envelope> log = new ArrayList<>(users().stream().map(Envelope::of).toList());
        log.add(Envelope.of(ENABLE));
        log.add(Envelope.of(put("e", 0, false)).with(EVE));
        log.add(Envelope.of(new RevokeRole("eve", "e")).with(ROOT));
        log.add(Envelope.of(put("e", 0, false)).with(EVE));
        log.add(Envelope.of(new GrantRole("eve", "e")).with(ROOT));
        log.add(Envelope.of(Fixture.put("e", "1")));
        log.add(Envelope.of(put("e", 0, false)).with(EVE));
        Fixture steady = new Fixture(directory.resolve("steady"));
        Fixture restarting = new Fixture(directory.resolve("restarting"));
        for (Envelope command : log) {
            Batch batch = steady.batch(List.of(command));
            assertEquals(
                    steady.store.apply(steady.next(), batch),
                    restarting.store.apply(restarting.next(), batch),
                    command::toString);
            restarting.close();
            restarting = new Fixture(directory.resolve("restarting"));
        }
        assertEquals(hash(steady), hash(restarting));
        steady.store.writeCheckpoint(directory.resolve("checkpoint"));
        fixture.store.install(directory.resolve("checkpoint"));
        assertEquals(ENABLE.key(), fixture.store.status().tokenKey());
        assertNotNull(steady.store.status().tokenKey());
        try (View view = fixture.store.view()) {
            assertNull(view.denial(EVE, Range.permissionToRead(KeyRange.single(E))));
            assertEquals(Reason.PERMISSION_DENIED, view.denial(EVE, Range.permissionToRead(KeyRange.single(W))));
        }
        steady.close();
        restarting.close();
    }

    private static int hash(Fixture peer) {
        try (View view = peer.store.view()) {
            return view.stateHash();
        }
    }
}
