package io.cairn.store.sessions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cairn.common.Bytes;
import io.cairn.store.Fixture;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequestId;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Txn;
import io.cairn.store.machine.Submit;
import io.cairn.store.model.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteAllTest {
    private static final long NONCE = 7;

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory.resolve("store"), 2 << 20);
        fixture.applyOne(new OpenSession(NONCE));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private List<Outcome> write(long sequence, List<Command> parts) {
        Envelope sent = Envelope.of(new WriteAll(parts)).with(new RequestId(0, NONCE, sequence));
        return ((Outcome.Submitted) fixture.applyOne(sent)).outcomes();
    }

    private static Put replace(String key) {
        return new Put(Bytes.utf8(key), Bytes.EMPTY, 0, true, false, false);
    }

    @Test
    void shouldGiveEachPartItsOwnOutcomeAndRevisionOnlyOnce() {
        Txn failing =
                new Txn(List.of(), List.of(Fixture.put("b", "lost"), Fixture.append("log", 9, "lost")), List.of());
        List<Command> parts = List.of(
                Fixture.put("a", "1"),
                failing,
                new Put(Bytes.utf8("c"), Bytes.EMPTY, 5, false, false, false),
                Fixture.put("a", "2"),
                Fixture.append("log", 1, "kept"));

        List<Outcome> first = write(1, parts);

        assertEquals(
                List.of(
                        new Outcome.Put(2, null),
                        new Outcome.WrongPosition(2, "log", 1),
                        new Outcome.Rejected(2, Outcome.Reason.LEASE_NOT_FOUND),
                        new Outcome.Put(3, null)),
                first.subList(0, 4));
        assertEquals(1, assertInstanceOf(Outcome.Appended.class, first.get(4)).first());
        assertEquals(first, write(1, parts));
        assertEquals(
                List.of(3L, 1, 2L),
                List.of(
                        fixture.store.status().revision(),
                        fixture.all().size(),
                        fixture.log("log").next()));
    }

    @Test
    void shouldEndBeforeAPartThatNeedsAMissingStateMachine() {
        List<Command> parts = List.of(Fixture.put("a", "1"), new Submit(Bytes.EMPTY), Fixture.put("b", "1"));

        assertEquals(List.of(new Outcome.Put(2, null)), write(1, parts));
        assertEquals(1, fixture.all().size());
    }

    @Test
    void shouldEndWhenTheEntryIsFullAndRememberThat() {
        List<Command> parts = new ArrayList<>();
        for (String key : List.of("a", "b", "c", "d")) {
            fixture.apply(Fixture.put(key, "x".repeat(800 << 10)));
            parts.add(replace(key));
        }

        assertEquals(2, write(1, parts).size());
        assertEquals(List.of(new Outcome.AlreadyApplied(6), new Outcome.AlreadyApplied(7)), write(1, parts));
    }

    @Test
    void shouldBoundTheStoredResultsButKeepEveryFailure() {
        List<Command> parts = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            fixture.apply(Fixture.put("k" + i, "x".repeat(3000)));
            parts.add(replace("k" + i));
        }
        parts.add(Fixture.append("log", 9, "lost"));

        List<Outcome> first = write(1, parts);
        List<Outcome> retry = write(1, parts);

        assertEquals(first.subList(0, 256), retry.subList(0, 256));
        assertEquals(
                List.of(new Outcome.AlreadyApplied(first.get(399).revision()), first.get(400)),
                retry.subList(399, 401));
    }
}
