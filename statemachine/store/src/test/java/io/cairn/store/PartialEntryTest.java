package io.cairn.store;

import static io.cairn.store.Fixture.append;
import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.command.Batch;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Versions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests replays that stop partway through an entry. The entry's two timers and three puts create revisions 2 to 6, with
 * appends between them.
 */
class PartialEntryTest {
    private static final StateMachine MACHINE = new StateMachine() {
        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            transaction.schedule(command, transaction.time().plusSeconds(1));
            return command;
        }

        @Override
        public void onTimer(Bytes id, Transaction transaction) {
            transaction.shared().put(id, id);
        }
    };

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"2, 1, 0", "3, 0, 0", "4, 0, 1", "5, 0, 2", "6, 0, 2"})
    void shouldStopRightAfterTheTimerOrCommandThatMadeTheRevision(long revision, long timers, int records)
            throws IOException {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.store.use(MACHINE);
            fixture.timeMillis = 1000;
            fixture.apply(new Upgrade(ClusterVersion.latest(), Versions.Machine.of(MACHINE)));
            fixture.apply(new Submit(Bytes.utf8("t1")), new Submit(Bytes.utf8("t2")));
            List<Batch> batches = List.of(
                    fixture.batch(append("log", 0, "1"), put("a", ""), append("log", 0, "2")),
                    fixture.batch(put("b", ""), put("c", ""), append("log", 0, "3")));

            fixture.store.applyUpTo(new ReplayTarget.Revision(revision), fixture.next(), 5000, batches);

            assertEquals(revision, fixture.store.status().revision());
            assertEquals(revision - 1, fixture.all().size());
            assertEquals(timers, fixture.store.usage().timers());
            assertEquals(records, fixture.read("log", 1).size());
            assertEquals(timers > 0, fixture.store.nextDueMillis() <= 5000, "a timer that was left out is still due");
        }
    }
}
