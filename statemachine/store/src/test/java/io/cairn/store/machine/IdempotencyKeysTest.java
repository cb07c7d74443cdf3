package io.cairn.store.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Fixture;
import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation.Submit;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Versions;
import io.cairn.store.model.Principal;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.session.IdempotencyKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
        fixture.apply(new Command.Upgrade(ClusterVersion.latest(), Versions.Machine.of(machine)));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private String result(Command command) {
        Outcome outcome = fixture.applyOne(command);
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
        fixture.apply(new Command.Tick());

        assertEquals(0, fixture.rows(UserDataRows.IDEMPOTENCY_KEY) + fixture.rows(UserDataRows.IDEMPOTENT_RESULT));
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
        assertEquals("call 2", result(new Command.UserCommand(new Principal("ana", 0), PAY)));
    }

    @Test
    void shouldLetACommandThatFailedBeRepeated() {
        rejects = true;
        assertEquals("not now", result(PAY));
        rejects = false;
        assertEquals("call 1", result(PAY));
    }
}
