package io.cairn.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequestId;
import io.cairn.store.command.Scope;
import io.cairn.store.logs.AcquireCursor;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.ClaimCursor;
import io.cairn.store.logs.DeleteCursor;
import io.cairn.store.logs.RetainPrefix;
import io.cairn.store.logs.SettleJobs;
import io.cairn.store.logs.TakeJobs;
import io.cairn.store.logs.Trim;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.model.Retention;
import io.cairn.store.sessions.ForgetResults;
import io.cairn.store.sessions.OpenSession;
import io.cairn.store.sessions.WriteAll;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Covers what the simulation reaches too rarely, at the standard limits. */
@Tag("thorough")
class RareCasesTest {
    private final SimulatedTime time = new SimulatedTime();
    private Peer peer;
    private long rowsMax;

    @BeforeEach
    void open(@TempDir Path directory) {
        peer = new Peer(time, directory, ClusterVersion.latest(), null);
        peer.observer = new Peer.Observer() {
            @Override
            public void afterCommand(Scope scope) {
                rowsMax = Math.max(rowsMax, scope.rows().userData().accesses());
            }
        };
    }

    @AfterEach
    void close() {
        peer.close();
    }

    private static Append append(String log, String tag, TagCondition... conditions) {
        return new Append(log, Records.labelled(List.of(NewRecord.of("x").tag(tag))), 0, 0, "", List.of(conditions));
    }

    private static WriteAll appends(int from, int to, IntFunction<Command> append) {
        return new WriteAll(IntStream.range(from, to).mapToObj(append).toList());
    }

    private void fill(int count, IntFunction<Command> append) {
        for (int i = 0; i < count; i += 100) {
            peer.apply(appends(i, i + 100, append));
        }
        rowsMax = 0;
    }

    @Test
    void shouldSpreadTheTrimsOfManyLogsOverShortEntries() {
        fill(20_000, i -> append("device/" + i % 100, "t"));
        peer.apply(new RetainPrefix("device/", Optional.of(new Retention(1, 0, 0))));
        peer.apply(appends(0, 100, i -> append("device/" + i, "t")));
        time.advance(Duration.ofSeconds(2));
        assertEquals(100, peer.store.usage().records());
        assertTrue(rowsMax < 20_000, rowsMax + " rows");
    }

    @Test
    void shouldSkipTheRecordsOfOtherPrefixesInACondition() {
        fill(200, i -> append("user/" + i, "registered"));
        fill(10_000, i -> append("order/" + i % 10, "eu"));
        assertInstanceOf(
                Outcome.Appended.class, peer.apply(append("user/0", "new", new TagCondition("user/", true, "eu", 0))));
        assertTrue(rowsMax < 2000, rowsMax + " rows");
    }

    @Test
    void shouldRejectAConditionThatCannotSkip() {
        fill(54_000, i -> i % 4 == 0 ? append("user", "other") : append("order", "eu"));
        Outcome outcome = peer.apply(append("user", "new", new TagCondition("user", false, "eu", 0)));
        assertTrue(assertInstanceOf(Outcome.Failed.class, outcome)
                .cause()
                .getMessage()
                .contains("too many records of other logs"));
    }

    @Test
    void shouldDeleteAnEmptyLogOnceItsCursorIsGone() {
        CursorId cursor = new CursorId(LogSelector.log("in/1"), "c");
        peer.apply(new RetainPrefix("in/", Optional.of(new Retention(0, 0, 1000, false, true, false))));
        peer.apply(append("in/1", "t"));
        peer.apply(new AcquireCursor(cursor, OptionalLong.empty()));
        time.advance(Duration.ofSeconds(5));
        assertEquals(1, peer.store.usage().logs());
        peer.apply(new DeleteCursor(cursor));
        time.advance(Duration.ofSeconds(5));
        assertEquals(0, peer.store.usage().logs());
    }

    @Test
    void shouldPurgeTheTagOfAConflictButKeepTheConflict() {
        peer.apply(append("user", "ana"));
        RequestId id = new RequestId(((Outcome.SessionOpened) peer.apply(new OpenSession(7))).slot(), 7, 1);
        Envelope second = new Envelope(append("user", "ana", new TagCondition("user", false, "ana", 0)), Peer.ROOT, id);
        assertEquals("ana", ((Outcome.TagConflict) peer.apply(second)).tag());
        peer.apply(new ForgetResults());
        peer.runTimers();
        assertEquals("(purged)", ((Outcome.TagConflict) peer.apply(second)).tag());
    }

    private Outcome.Taken take(CursorId queue) {
        return (Outcome.Taken)
                peer.apply(new TakeJobs(queue, "", OptionalLong.of(0), TakeJobs.COUNT_MAX, 60_000, 0, 0));
    }

    private void settle(CursorId queue, Outcome.Taken taken, SettleJobs.Verdict verdict, long millis) {
        peer.apply(new SettleJobs(
                queue,
                taken.jobs().stream()
                        .map(job -> new SettleJobs.Settlement(job.sequence(), taken.receipt(), verdict, millis))
                        .toList()));
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPLETE", "RETRY"})
    void shouldEndASkipOnlyIfAJobThatWasRemovedLaterNeedsItsRecord(SettleJobs.Verdict verdict) {
        CursorId queue = new CursorId(LogSelector.prefix("in/"), "q");
        fill(10_000, _ -> append("in/old", "t"));
        for (Outcome.Taken taken = take(queue); !taken.jobs().isEmpty(); taken = take(queue)) {
            settle(queue, taken, SettleJobs.Verdict.RETRY, 1000);
        }
        peer.apply(append("in/new", "t"));
        Outcome.Taken running = take(queue);
        peer.apply(new Trim("in/old", 10_001));
        peer.apply(new ClaimCursor.SkipRemoved(queue, 0));

        peer.apply(new Trim("in/new", 2));
        settle(queue, running, verdict, 1001);
        time.advance(Duration.ofSeconds(2));
        take(queue);

        assertEquals(
                verdict == SettleJobs.Verdict.RETRY,
                peer.read(view -> view.logs().shards(queue).getFirst().gap()) != null);
    }
}
