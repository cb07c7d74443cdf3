package io.cairn.store.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.cluster.ReleaseHold;
import io.cairn.store.cluster.Tick;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Restore;
import io.cairn.store.model.Retention;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.timer.RestorePause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a restore affects sequence numbers, cursors, retention and timers. */
class RestoredLogsTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long BACKUP_MILLIS =
            Instant.parse("2026-12-24T00:00:00Z").toEpochMilli();
    private static final CursorId CURSOR = new CursorId(LogSelector.log("a"), "c");

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory.resolve("old"));
        fixture.timeMillis = BACKUP_MILLIS;
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private Path backUp() throws IOException {
        Path files = directory.resolve("backup-" + System.nanoTime());
        fixture.store.writeCheckpoint(files);
        return files;
    }

    private void restore(Path backup, long nowMillis) throws IOException {
        fixture.close();
        Path store = directory.resolve("restored-" + System.nanoTime());
        StoreSeeder.link(backup, store);
        Member member = new Member(Fixture.ORIGIN, "n1", List.of(), List.of(), true);
        StoreSeeder.initialize(
                store,
                new StoreSeeder.NewCluster(
                        List.of(member),
                        Fixture.configuration(Fixture.ORIGIN),
                        new Restore(1, 1, 1, nowMillis),
                        false));
        fixture = new Fixture(store);
        fixture.timeMillis = nowMillis;
    }

    private long append(String record) {
        return fixture.read("a", ((Outcome.Appended) fixture.applyOne(Fixture.append("a", 0, record))).first())
                .get(0)
                .sequence();
    }

    private List<String> after(long sequence) {
        List<String> records = new ArrayList<>();
        try (View view = fixture.store.view()) {
            LogReader reader = view.logs().reader(CURSOR.logs());
            reader.read(
                    reader.seek(new ReadStart.Resume(new Bookmark(sequence, 0)), () -> {}),
                    record -> records.add(record.value().text()));
        }
        return records;
    }

    private LogGap gapAfter(long sequence) {
        return assertThrows(GapException.class, () -> after(sequence)).gap();
    }

    @Test
    void shouldNeverGiveOutASequenceNumberAgainNotEvenFromTheSameBackup() throws IOException {
        restore(backUp(), BACKUP_MILLIS + DAY_MILLIS - 1000);
        long kept = append("kept");
        Path backup = backUp();
        long lost = append("lost");
        restore(backup, BACKUP_MILLIS + DAY_MILLIS);
        long sibling = append("lost too");
        restore(backup, BACKUP_MILLIS + DAY_MILLIS + 1000);

        long fresh = append("new");

        assertTrue(lost < sibling && sibling < fresh);
        assertEquals(List.of("new"), after(kept));
        assertEquals(new LogGap(LogGap.Kind.RESTORED, "", kept), gapAfter(lost));
        assertEquals(gapAfter(lost), gapAfter(sibling));
        assertEquals(List.of("new"), after(gapAfter(lost).number()));
        assertEquals(new LogGap(LogGap.Kind.BEYOND_END, "", fresh), gapAfter(fresh + 1));
    }

    @Test
    void shouldContinueUpwardsWhenTheClockIsBehindThatOfAnEarlierRestore() throws IOException {
        restore(backUp(), BACKUP_MILLIS + 1000 * DAY_MILLIS);
        Path backup = backUp();
        long lost = append("lost");

        restore(backup, BACKUP_MILLIS);

        assertTrue(append("new") > lost);
    }

    @Test
    void shouldFenceAConsumerWhoseCommitsMayBeLost() throws IOException {
        append("first");
        long second = append("second");
        Outcome.Cursor acquired = (Outcome.Cursor) fixture.applyOne(new AcquireCursor(CURSOR, OptionalLong.empty()));
        restore(backUp(), BACKUP_MILLIS + DAY_MILLIS);

        assertEquals(new Outcome.Fenced(1), fixture.applyOne(new MoveCursor(CURSOR, acquired.epoch(), second)));
        Outcome.Cursor again = (Outcome.Cursor) fixture.applyOne(new AcquireCursor(CURSOR, OptionalLong.empty()));
        assertEquals(List.of("first", "second"), after(again.after()));
        assertInstanceOf(Outcome.Cursor.class, fixture.applyOne(new MoveCursor(CURSOR, again.epoch(), second)));
    }

    @Test
    void shouldKeepOverdueRecordsUntilTheyAreReleasedAlsoThroughASecondRestore() throws IOException {
        fixture.apply(new Retain("a", new Retention(3, 0, DAY_MILLIS)), Fixture.append("a", 0, "1", "2", "3"));
        restore(backUp(), BACKUP_MILLIS + 2 * DAY_MILLIS);
        fixture.apply(new Tick());
        restore(backUp(), BACKUP_MILLIS + 3 * DAY_MILLIS);

        assertEquals(Long.MAX_VALUE, fixture.store.nextDueMillis());
        fixture.apply(Fixture.append("a", 0, "4"), new Retain("a", new Retention(3, 0, DAY_MILLIS)));
        assertEquals(2, fixture.log("a").first(), "only the bound on the count applies");
        try (View view = fixture.store.view()) {
            assertEquals(new RestorePause(true, false), view.logs().hold());
            assertEquals(new Overdue(1, 2, 0, List.of("a")), view.logs().overdue(fixture.timeMillis + 1000));
        }

        fixture.apply(new ReleaseHold());
        fixture.timeMillis += 1000;
        fixture.apply(new Tick());
        assertEquals(4, fixture.log("a").first());
    }

    @Test
    void shouldHoldNothingIfNothingIsOverdue() throws IOException {
        fixture.apply(new Retain("a", new Retention(0, 0, DAY_MILLIS)), Fixture.append("a", 0, "1"));

        restore(backUp(), BACKUP_MILLIS + DAY_MILLIS / 2);

        assertEquals(BACKUP_MILLIS + DAY_MILLIS, fixture.store.nextDueMillis());
    }

    @Test
    void shouldNotTakeRecordsThatWaitForACursorForOverdue() throws IOException {
        fixture.apply(
                new AcquireCursor(CURSOR, OptionalLong.empty()),
                new Retain("a", new Retention(1, 0, 0, true)),
                Fixture.append("a", 0, "1", "2"));

        restore(backUp(), BACKUP_MILLIS + DAY_MILLIS);

        try (View view = fixture.store.view()) {
            assertEquals(RestorePause.NONE, view.logs().hold());
        }
    }
}
