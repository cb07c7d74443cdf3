package io.cairn.store.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequestId;
import io.cairn.store.logs.AcquireCursor;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.logs.Trim;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Records;
import io.cairn.store.model.Versions;
import io.cairn.store.sessions.OpenSession;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.DeleteUser;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Until an upgrade is finalized, peers of Cairn 1.0 apply the same entries, and must arrive at the same rows. */
class OldestVersionTest {
    /** What Cairn 1.0.0 computes for the entries of this test. */
    private static final int CHECKSUM = 8_877_090;

    private static final class Failing implements StateMachine {
        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            transaction.schedule(command, transaction.time());
            transaction.append("events", command);
            return command;
        }

        @Override
        public void onTimer(Bytes id, Transaction transaction) {
            throw new IllegalStateException("a bug");
        }
    }

    @Test
    void shouldWriteWhatCairn10WritesWhereTheRulesHaveChanged(@TempDir Path directory) throws IOException {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.timeMillis = 1000;
            fixture.store.use(new Failing());
            fixture.apply(new Upgrade(ClusterVersion.OLDEST, Versions.Machine.of(new Failing())), new OpenSession(7));
            Append keyed = new Append("orders", Records.of(List.of(Bytes.utf8("a"), Bytes.utf8("b"))), 0, 0, "key");
            Envelope pay = Envelope.of(new Submit(Bytes.utf8("pay"), "key")).with(new Principal("ana", 0));
            fixture.apply(Envelope.of(keyed).with(new RequestId(0, 7, 1)), Envelope.of(keyed), pay);
            fixture.apply(
                    Envelope.of(new AddUser("ana", true, PasswordHash.NONE)), Envelope.of(new DeleteUser("ana")), pay);
            fixture.apply(
                    new AcquireCursor(new CursorId(LogSelector.log("orders"), "c"), OptionalLong.empty()),
                    new Trim("orders", 2),
                    new DeleteLog("events", true));
            fixture.timeMillis += Duration.ofDays(2).toMillis();
            fixture.apply(new Tick(), keyed);

            try (View view = fixture.store.view()) {
                assertEquals(CHECKSUM, view.checksum());
            }
        }
    }
}
