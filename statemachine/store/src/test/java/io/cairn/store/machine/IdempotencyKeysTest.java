package io.cairn.store.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.model.Versions;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.sessions.RetainIdempotencyKeys;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.DeleteUser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdempotencyKeysTest {
    private static final Submit PAY = new Submit(Bytes.utf8("pay"), "order-1");

    private Fixture fixture;
    private int calls;
    private boolean rejects;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        fixture = new Fixture(directory);
        fixture.timeMillis = 1000;
        StateMachine machine = (command, transaction) -> {
            if (rejects) {
                throw new Rejection("not now");
            }
            return Bytes.utf8("call " + ++calls);
        };
        fixture.store.use(machine);
        fixture.apply(new Upgrade(ClusterVersion.latest(), Versions.Machine.of(machine)));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private String result(Command command) {
        return result(Envelope.of(command));
    }

    private String result(Envelope sent) {
        Outcome outcome = fixture.applyOne(sent);
        return outcome instanceof Outcome.Failed failed
                ? failed.cause().getMessage()
                : ((Outcome.MachineResult) outcome).result().text();
    }

    @Test
    void shouldReturnTheFirstResultForADayAndThenFreeItsRows() {
        assertEquals("call 1", result(PAY));
        fixture.timeMillis += IdempotencyKeys.RETENTION.toMillis();
        assertEquals("call 1", result(PAY));

        fixture.timeMillis += Duration.ofMinutes(1).toMillis();
        fixture.apply(new Tick());

        assertEquals(0, fixture.rows(UserDataRows.IDEMPOTENCY_KEY) + fixture.rows(UserDataRows.IDEMPOTENT_OUTCOME));
        assertEquals("call 2", result(PAY));
    }

    @Test
    void shouldRejectAnotherCommandWithTheSameKey() {
        result(PAY);
        assertEquals(
                "the idempotency key was already used for another command",
                result(new Submit(Bytes.utf8("refund"), PAY.key())));
    }

    @Test
    void shouldKeepTheKeysOfUsersApart() {
        result(PAY);
        assertEquals("call 2", result(Envelope.of(PAY).with(new Principal("ana", 0))));
    }

    @Test
    void shouldLetACommandThatFailedBeRepeated() {
        rejects = true;
        assertEquals("not now", result(PAY));
        rejects = false;
        assertEquals("call 1", result(PAY));
    }

    /** Any text followed by its own CRC has the same constant CRC. */
    private static Submit withFixedChecksum(String text) {
        byte[] bytes = Bytes.utf8(text).toByteArray();
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        ByteBuffer body = ByteBuffer.allocate(bytes.length + Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(bytes)
                .putInt((int) crc.getValue());
        return new Submit(Bytes.unsafeWrap(body.array()), PAY.key());
    }

    @Test
    void shouldRejectOtherBytesWithTheSameChecksum() {
        result(withFixedChecksum("pay ana"));
        assertEquals("the idempotency key was already used for another command", result(withFixedChecksum("pay bob")));
    }

    @Test
    void shouldNotGiveANewUserTheResultsOfADeletedOneWithTheSameName() {
        Envelope pay = Envelope.of(PAY).with(new Principal("ana", 0));
        for (int user = 1; user <= 3; user++) {
            fixture.apply(new AddUser("ana", true, PasswordHash.NONE));
            assertEquals("call " + user, result(pay));
            assertEquals("call " + user, result(pay));
            assertEquals(new Outcome.AuthChanged(1), fixture.applyOne(new DeleteUser("ana")));
        }
    }

    @Test
    void shouldFreeExistingKeysWhenTheRetentionIsShortenedEvenWithoutSpace() {
        result(PAY);
        UserDataUsage usage = fixture.store.usage();
        assertEquals(usage.machineBytes(), usage.idempotencyBytes(), 20);
        fixture.apply(
                new SetAlarm(new Alarm(1, Alarm.Type.NOSPACE, true), true),
                new RetainIdempotencyKeys(Duration.ofMinutes(10).toMillis()));

        fixture.timeMillis += Duration.ofMinutes(10).toMillis();
        assertEquals("call 1", result(PAY));
        try (View view = fixture.store.view()) {
            assertEquals(
                    Duration.ofMinutes(10).toMillis() - 59_000,
                    IdempotencyKeys.oldestAgeMillis(view.machine().table(), fixture.timeMillis));
        }
        fixture.timeMillis = fixture.store.nextDueMillis();
        fixture.apply(new Tick());

        assertEquals(Duration.ofMinutes(11).toMillis(), fixture.timeMillis);
        assertEquals(0, fixture.store.usage().idempotencyBytes());
    }

    @Test
    void shouldKeepTheKeysOfAUserWhoseDeletionIsRejected() {
        Envelope pay = Envelope.of(PAY).with(new Principal("unknown", 0));
        result(pay);
        fixture.apply(new DeleteUser("unknown"));
        assertEquals("call 1", result(pay));
    }
}
