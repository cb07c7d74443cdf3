package io.cairn.chaos.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.HistoryEntry.Restored;
import io.cairn.chaos.history.HistoryEntry.WatchOpened;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.history.LogCall.Append;
import io.cairn.chaos.history.LogCall.Append.Way;
import io.cairn.chaos.history.LogCall.Ending;
import io.cairn.chaos.history.LogCall.Extent;
import io.cairn.chaos.history.LogCall.Read;
import io.cairn.chaos.history.LogCall.Read.Reader;
import io.cairn.chaos.history.LogCall.Stored;
import io.cairn.chaos.history.LogCall.Trim;
import io.cairn.client.CairnException.Applied;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Most tests first check that a legal history passes, and then add a violation. Calls are sequential unless noted. */
class LogChecksTest {
    private static final String LOG = "j";
    private static final Ending UNKNOWN = new Ending(Applied.UNKNOWN, 0, "TIMEOUT: late");
    private static final Ending FENCED = new Ending(Applied.NO, 0, "");
    private static final Set<String> GUARANTEES = Set.of("appends", "readers", "time", "timers", "fencing");

    private final List<HistoryEntry> entries = new ArrayList<>();
    private long now;
    private long revision = 1;

    @Test
    void shouldLetAnAppendInDoubtHappenLateOrNever() {
        append(Way.BATCH, UNKNOWN, "a", "b");
        append(Way.SINGLE, UNKNOWN, "never");
        append(Way.SINGLE, at(1), "c");
        read(Reader.FINAL, 1, "c", "a", "b");
        assertLegal();
    }

    @Test
    void shouldFindARecordThatIsThereTwice() {
        append(Way.SINGLE, UNKNOWN, "a");
        read(Reader.FINAL, 1, "a", "a");
        assertFound("appends: it is at position 1, and readers also got");
    }

    @Test
    void shouldFindARecordThatWasReplaced() {
        append(Way.SINGLE, UNKNOWN, "b");
        append(Way.SINGLE, at(1), "a");
        read(Reader.FINAL, 1, "b");
        assertFound("appends: two appends have position 1");
    }

    @Test
    void shouldFindARecordThatIsMissingAtTheEnd() {
        append(Way.SINGLE, at(1), "a");
        read(Reader.FINAL, 1);
        assertFound("readers: stale or lost");
    }

    @Test
    void shouldFindARecordThatNobodyAppended() {
        append(Way.SINGLE, at(1), "a");
        read(Reader.FOLLOWER, 1, "b");
        assertFound("appends: nobody appended");
        assertFound("appends: lost: a belongs");
    }

    @Test
    void shouldFindHalfABatch() {
        append(Way.BATCH, UNKNOWN, "a", "b");
        read(Reader.FOLLOWER, 1, "a");
        assertLegal();
        read(Reader.FINAL, 1, "a");
        assertFound("readers: stale or lost");
    }

    @Test
    void shouldFindAnAppendThatWasNotAppliedAndYetAppears() {
        append(Way.SINGLE, new Ending(Applied.NO, 0, "NO_LEADER: none"), "a");
        assertLegal();
        read(Reader.FOLLOWER, 1, "a");
        assertFound("appends: it must have no effect");
    }

    @Test
    void shouldFindAnAppendBeforeWhatWasKnown() {
        append(Way.SINGLE, at(2), "a");
        append(Way.SINGLE, at(1), "b");
        assertFound("appends: it is at position 1, but the log had reached 3");
    }

    @Test
    void shouldFindQueuedAppendsOutOfOrder() {
        entries.add(new Append(LOG, 1, Way.QUEUED, List.of("a"), 0, at(2), 0, 1, 5));
        entries.add(new Append(LOG, 2, Way.QUEUED, List.of("b"), 0, at(3), 0, 2, 5));
        assertLegal();
        entries.add(new Append(LOG, 1, Way.QUEUED, List.of("c"), 0, at(1), 0, 3, 5));
        assertFound("appends: one client's appends are not in the order");
    }

    @Test
    void shouldFindPipelinedCommandsOutOfOrder() {
        entries.add(new Append(LOG, 1, Way.PIPELINED, List.of("j step a"), 0, at(2), 0, 1, 5));
        entries.add(new Append(LOG, 2, Way.PIPELINED, List.of("j step b"), 0, at(3), 0, 2, 5));
        assertLegal();
        entries.add(new Append(LOG, 1, Way.PIPELINED, List.of("j step c"), 0, at(1), 0, 3, 5));
        assertFound("appends: one client's appends are not in the order");
    }

    @Test
    void shouldHoldAnAppendToItsExpectedPosition() {
        appendAt(1, at(1), "a");
        appendAt(1, new Ending(Applied.NO, 2, "WRONG_POSITION: 2"), "b");
        assertLegal();
        appendAt(2, new Ending(Applied.NO, 2, "WRONG_POSITION: 2"), "c");
        assertFound("appends: the error names the wrong next position");
        appendAt(1, at(2), "d");
        assertFound("appends: it is at position 2, not where it was expected");
    }

    @Test
    void shouldFindARejectionThatChangedSomethingOrLostItsReason() {
        append(Way.BAD_COMMAND, new Ending(Applied.NO, 0, "REJECTED: j reject 1"), "j reject 1");
        append(Way.BAD_COMMAND, UNKNOWN, "j reject 2");
        assertLegal();
        append(Way.BAD_COMMAND, new Ending(Applied.NO, 0, "REJECTED: j reject 1"), "j reject 3");
        assertFound("appends: this is not the state machine's rejection");
        read(Reader.FOLLOWER, 1, "j reject 2");
        assertFound("appends: it must have no effect");
    }

    @Test
    void shouldFindAGap() {
        append(Way.BATCH, at(1), "a", "b", "c");
        read(Reader.FOLLOWER, new Stored(1, 0, "a"), new Stored(3, 0, "c"));
        assertFound("for position 2");
    }

    @Test
    void shouldFindReadersThatDisagree() {
        append(Way.SINGLE, at(1), "a");
        read(Reader.FOLLOWER, new Stored(1, 0, "a"));
        read(Reader.FOLLOWER, new Stored(1, 1, "a"));
        assertFound("the first to read it got");
    }

    @Test
    void shouldFindAStaleQueryButNotALateFollower() {
        append(Way.COMMAND, at(1), "j step 1");
        read(Reader.FOLLOWER, 1);
        extent(0, 2);
        assertLegal();
        extent(0, 1);
        assertFound("readers: stale or lost");
    }

    @Test
    void shouldFindAFollowerThatGivesUpOrIsTrimmedWithoutCause() {
        entries.add(new Read(LOG, "n1", Reader.FOLLOWER, 1, List.of(), 0, "UNAVAILABLE: gone", 1, 2));
        assertFound("gave up");
        entries.add(new Read(LOG, "n1", Reader.FOLLOWER, 5, List.of(), 5, "", 3, 4));
        assertFound("was told that 5 is trimmed");
    }

    @Test
    void shouldHoldTheFirstPositionToTheTrims() {
        entries.add(new Trim(LOG, 3, 0, Applied.YES, ++now, ++now));
        entries.add(new Trim(LOG, 5, 0, Applied.UNKNOWN, ++now, ++now));
        entries.add(new Trim(LOG, 7, 0, Applied.NO, ++now, ++now));
        extent(3, 9);
        extent(5, 9);
        assertLegal();
        extent(4, 9);
        assertFound("readers: stale: it begins at 4");
        extent(7, 9);
        assertFound("readers: lost: neither a trim");
    }

    @Test
    void shouldHoldTheFirstPositionToTheRetention() {
        entries.add(new Trim(LOG, 0, 4, Applied.YES, ++now, ++now));
        extent(5, 9);
        assertLegal();
        extent(5, 10);
        assertFound("readers: the log has more than the 4 records");
        extent(7, 10);
        assertFound("readers: lost: neither a trim");
    }

    @Test
    void shouldFindTimesThatGoBackOrFollowAWrongClock() {
        append(Way.BATCH, at(1), "a", "b", "c", "d");
        read(Reader.FOLLOWER, new Stored(1, 900, "a"));
        assertLegal();
        read(Reader.FOLLOWER, new Stored(2, 899, "b"));
        assertFound("time: the time of j went back");
        read(Reader.FOLLOWER, new Stored(3, 60_000, "c"), new Stored(4, -60_000, "d"));
        assertFound("is 60000 ms from its call");
        assertFound("is -60000 ms from its call");
    }

    @Test
    void shouldLetATimerFireOnceWhenItIsDue() {
        journal(Reader.FINAL, "j schedule 1 t 1", "j fired t", "j schedule 2 t 9", "j cancel 3 t");
        assertLegal();
    }

    @Test
    void shouldFindATimerThatFiresTwice() {
        journal(Reader.FOLLOWER, "j schedule 1 t 1", "j fired t", "j fired t");
        assertFound("timers: a timer fired again");
    }

    @Test
    void shouldFindATimerThatFiresAfterItWasCancelled() {
        journal(Reader.FOLLOWER, "j schedule 1 t 1", "j cancel 2 t", "j fired t");
        assertFound("timers: a timer fired again, or after it was cancelled");
    }

    @Test
    void shouldFindAMovedTimerThatFiresAtItsOldTime() {
        journal(Reader.FOLLOWER, "j schedule 1 t 2", "j schedule 2 t 2", "j fired t");
        assertFound("fired early");
    }

    @Test
    void shouldFindATimerThatNeverFires() {
        journal(Reader.FOLLOWER, "j schedule 1 t 1");
        assertLegal();
        read(Reader.FINAL, new Stored(1, 1, "j schedule 1 t 1"));
        assertFound("never fired");
    }

    @Test
    void shouldFindAWriterThatOutlivesItsLock() {
        event(Event.EventType.PUT, "logs/lock/1", "");
        event(Event.EventType.PUT, "logs/a", "logs/lock/1");
        append(Way.GUARDED, at(1), "logs/a");
        event(Event.EventType.DELETE, "logs/lock/1", "");
        append(Way.GUARDED, FENCED, "logs/b");
        read(Reader.FINAL, 1, "logs/a");
        assertLegal();
        event(Event.EventType.PUT, "logs/c", "logs/lock/1");
        append(Way.GUARDED, UNKNOWN, "logs/c");
        assertFound("fencing: it took effect at revision 5, when its lock was gone");
        assertFound("fencing: there is a key, but no record");
    }

    @Test
    void shouldFindAGuardedRecordWithoutItsKey() {
        append(Way.GUARDED, at(1), "logs/a");
        read(Reader.FINAL, 1, "logs/a");
        assertFound("fencing: there is a record, but no key");
    }

    @Test
    void shouldLetARestoreLoseOnlyWhatCameAfterItsCopy() {
        append(Way.SINGLE, at(1), "saved");
        long taken = put();
        append(Way.SINGLE, at(2), "lost");
        read(Reader.FOLLOWER, 1, "saved", "lost");
        long retried = ++now;
        entries.add(new Restored("backup", taken, revision, revision, ++now));
        entries.add(new Append(LOG, 1, Way.SINGLE, List.of("retried"), 0, at(2), 0, retried, ++now));
        read(Reader.FINAL, 1, "saved", "retried");
        assertLegal();

        entries.add(new Restored("the same backup", taken, revision, revision, ++now));
        read(Reader.FINAL, 1);
        assertFound("readers: stale or lost: it ends at 1, but the log had reached 2");
    }

    @Test
    void shouldNameWhatWasNotAchieved() {
        append(Way.SINGLE, UNKNOWN, "a");
        assertTrue(LogProgress.missing(History.of(entries), 0).contains("an append SINGLE"));
        append(Way.SINGLE, at(1), "b");
        assertFalse(LogProgress.missing(History.of(entries), 0).contains("an append SINGLE"));
        assertTrue(LogProgress.missing(History.of(entries), now).contains("an append SINGLE"));
    }

    private static Ending at(long position) {
        return new Ending(Applied.YES, position, "");
    }

    private void append(Way way, Ending ending, String... records) {
        entries.add(new Append(LOG, 1, way, List.of(records), 0, ending, 0, ++now, ++now));
    }

    private void appendAt(long expected, Ending ending, String record) {
        entries.add(new Append(LOG, 1, Way.AT_POSITION, List.of(record), expected, ending, 0, ++now, ++now));
    }

    private void extent(long first, long next) {
        entries.add(new Extent(LOG, "n1", first, next, ++now, ++now));
    }

    private void read(Reader reader, long from, String... values) {
        List<Stored> records = IntStream.range(0, values.length)
                .mapToObj(i -> new Stored(from + i, 0, values[i]))
                .toList();
        entries.add(new Read(LOG, "n1", reader, from, records, 0, "", ++now, ++now));
    }

    private void read(Reader reader, Stored... records) {
        entries.add(new Read(LOG, "n1", reader, records[0].position(), List.of(records), 0, "", ++now, ++now));
    }

    /** Each step's time is its position. */
    private void journal(Reader reader, String... steps) {
        Stored[] records = new Stored[steps.length];
        for (int i = 0; i < steps.length; i++) {
            records[i] = new Stored(i + 1, i + 1, steps[i]);
            if (!steps[i].contains("fired")) {
                append(Way.COMMAND, at(i + 1), steps[i]);
            }
        }
        read(reader, records);
    }

    /** Creates a revision, and returns a time after it. */
    private long put() {
        PutResponse done = PutResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(++revision))
                .build();
        entries.add(new Invocation(
                1, 1, 1, "n1", PutRequest.getDefaultInstance(), ++now, ++now, new Completion.Acknowledged(done)));
        return ++now;
    }

    private void event(Event.EventType type, String key, String value) {
        ByteString all = ByteString.copyFrom(new byte[1]);
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(all)
                .setRangeEnd(all)
                .setStartRevision(++revision)
                .build();
        KeyValue.Builder kv = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setModRevision(revision);
        entries.add(new WatchOpened(revision, 0, 1, "n1", request, ++now));
        entries.add(new WatchReceived(
                revision, WatchResponse.newBuilder().setCreated(true).build(), ++now));
        entries.add(new WatchReceived(
                revision,
                WatchResponse.newBuilder()
                        .addEvents(Event.newBuilder().setType(type).setKv(kv))
                        .build(),
                ++now));
    }

    private List<String> violations() {
        Checks.Bounds bounds = new Checks.Bounds(1, Duration.ZERO, Duration.ZERO, ByteString.copyFromUtf8("r/"));
        return Checks.checkUnfinished(History.of(entries), bounds).stream()
                .filter(violation -> GUARANTEES.contains(violation.guarantee()))
                .map(Violation::toString)
                .toList();
    }

    private void assertLegal() {
        assertEquals(List.of(), violations());
    }

    private void assertFound(String what) {
        List<String> found = violations();
        assertTrue(found.stream().anyMatch(violation -> violation.contains(what)), found::toString);
    }
}
