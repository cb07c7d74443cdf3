package io.cairn.consensus.ratis.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.common.Fsyncs;
import io.cairn.consensus.ratis.storage.HardStateFile.HardState;
import io.cairn.store.model.FaultException;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TermDurabilityTest {
    @TempDir
    Path directory;

    private final List<Path> synced = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private TermDurability durability;

    @BeforeEach
    void watch() {
        durability = new TermDurability((what, cause) -> failures.add(what), synced::add);
        durability.watch(directory);
    }

    @Test
    void shouldHoldBackATermUntilItIsWritten() throws Exception {
        durability.open();
        write(4);
        FutureTask<Void> ensured = new FutureTask<>(() -> durability.ensure(5), null);
        Thread thread = new Thread(ensured);
        thread.start();
        Await.until("it polls the file", () -> thread.getState() == Thread.State.TIMED_WAITING || ensured.isDone());
        assertFalse(ensured.isDone(), "term 5 is not on disk");
        assertEquals(List.of(), synced);
        write(5);
        ensured.get(60, TimeUnit.SECONDS);
        assertEquals(List.of(directory), synced);
    }

    @Test
    void shouldSyncOncePerTerm() throws IOException {
        durability.open();
        write(5);
        durability.ensure(5);
        durability.ensure(5);
        durability.ensure(3);
        assertEquals(1, synced.size());
        write(6);
        durability.ensure(6);
        assertEquals(2, synced.size());
    }

    /** A peer that learned a term when it rejected a vote writes the same term again when it grants a vote. */
    @Test
    void shouldSyncEveryVote() throws IOException {
        durability.open();
        write(5);
        durability.ensure(5);
        write(5);
        durability.ensureVote(5);
        assertEquals(2, synced.size());
        durability.ensureVote(5);
        assertEquals(3, synced.size());
    }

    @Test
    void shouldStopTheProcessWhenTheDirectoryCannotBeSynced() throws IOException {
        durability = new TermDurability((what, cause) -> failures.add(what), f -> {
            throw new IOException("disk is gone");
        });
        durability.watch(directory);
        durability.open();
        write(5);
        assertThrows(FaultException.class, () -> durability.ensure(5));
        assertThrows(FaultException.class, () -> durability.ensureVote(5));
        assertEquals(List.of("write of the term", "write of the term"), failures);
    }

    /** Ratis interrupts its election thread when another peer wins. The interrupt closes any channel in use. */
    @Test
    void shouldOnlyHoldTheMessageBackWhenItsThreadIsInterrupted() throws IOException {
        durability = new TermDurability((what, cause) -> failures.add(what), DurableFiles::sync);
        durability.watch(directory);
        durability.open();
        write(5);
        Thread.currentThread().interrupt();
        assertThrows(FaultException.class, () -> durability.ensure(5));
        assertTrue(Thread.interrupted(), "the thread still knows");
        assertEquals(List.of(), failures);
        durability.ensure(5);
    }

    @Test
    void shouldBlockMessagesBeforeThePeerHasJoined() throws IOException {
        write(5);
        assertThrows(IllegalStateException.class, () -> durability.ensure(5));
        assertThrows(IllegalStateException.class, () -> durability.ensureVote(5));
        TermDurability unknownDirectory = new TermDurability((what, cause) -> failures.add(what), synced::add);
        unknownDirectory.open();
        assertThrows(IllegalStateException.class, () -> unknownDirectory.ensure(1));
        assertTrue(synced.isEmpty());
    }

    @Test
    void shouldSyncARealDirectory() throws IOException {
        TermDurability real = new TermDurability((what, cause) -> failures.add(what));
        real.watch(directory);
        real.open();
        write(1);
        real.ensure(1);
        assertEquals(List.of(), failures);
    }

    @Test
    @Tag("thorough")
    void shouldSyncOnlyTheDirectoryForAPreparedVote() throws Throwable {
        HardStateFile files = new HardStateFile(directory);
        HardState vote = new HardState(5, "a");
        Path staged = directory.resolve(HardStateFile.STAGED_COPY);
        durability.open();

        assertTrue(Fsyncs.during(() -> durability.prepareVote(vote)).contains(staged));
        assertEquals(Optional.empty(), files.copied());
        files.write(vote);

        assertFalse(Fsyncs.during(() -> durability.ensureVote(5)).contains(staged));
        assertEquals(Optional.of(vote), files.copied());
        assertEquals(List.of(directory), synced);
    }

    @Test
    void shouldRecordTheActualVoteIfAnotherWasPreparedOrThePreparedFileIsGone() throws IOException {
        HardStateFile files = new HardStateFile(directory);
        durability.open();
        assertTrue(durability.prepareVote(new HardState(5, "a")));
        files.write(new HardState(5, "b"));
        durability.ensureVote(5);
        assertEquals(Optional.of(new HardState(5, "b")), files.copied());

        assertTrue(durability.prepareVote(new HardState(6, "a")));
        Files.delete(directory.resolve(HardStateFile.STAGED_COPY));
        files.write(new HardState(6, "a"));
        durability.ensureVote(6);
        assertEquals(Optional.of(new HardState(6, "a")), files.copied());
    }

    private void write(long term) throws IOException {
        Path next = directory.resolve("raft-meta.tmp");
        Files.writeString(next, "term=" + term + "\nvotedFor=\n");
        Files.move(next, directory.resolve("raft-meta"), java.nio.file.StandardCopyOption.ATOMIC_MOVE);
    }
}
