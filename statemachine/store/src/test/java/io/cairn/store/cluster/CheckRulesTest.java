package io.cairn.store.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.store.Fixture;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CheckProgress;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.CheckStatus.Report;
import io.cairn.store.model.ClusterVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckRulesTest {
    private static final long A = Fixture.ORIGIN;
    private static final long B = 0xB2;

    @TempDir
    private Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory);
        fixture.store.applyConfiguration(fixture.next(), Fixture.configuration(A, B));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private long begin(long timeMillis) {
        fixture.timeMillis = timeMillis;
        fixture.apply(new BeginCheck());
        return fixture.index;
    }

    private boolean completes(long index, long member, int hash) {
        fixture.apply(new ReportCheck(index, new Report(member, false, hash, "note")));
        return fixture.store.status().checks().isComplete();
    }

    @Test
    void shouldBeCompleteOnlyWhenAllMembersAgreeOnTheNewestCheck() throws IOException {
        long first = begin(1000);
        assertFalse(completes(first, A, -7));
        assertFalse(completes(first, B, 8));
        assertFalse(completes(first, B, -7), "only its first report counts");

        long second = begin(2000);
        fixture.apply(new ReportCheck(second, new Report(A, true, 0, "a block")));
        assertFalse(completes(second, B, 0));

        long third = begin(3000);
        assertFalse(completes(third, A, -7));
        assertFalse(completes(second, B, -7), "superseded");
        assertEquals(3, fixture.store.status().checks().incomplete());
        assertTrue(completes(third, B, -7));

        completes(begin(4000), A, -7);
        CheckStatus status = fixture.store.status().checks();
        assertEquals(2000, status.ageMillis(5000));
        fixture.close();
        fixture = new Fixture(directory);
        assertEquals(status, fixture.store.status().checks());
    }

    @Test
    void shouldClearOnlyTheAlarmOfADispute() {
        Alarm other = new Alarm(B, Alarm.Type.CORRUPT, false);
        fixture.apply(new SetAlarm(CheckStatus.DISPUTE, true), new SetAlarm(other, true));
        long index = begin(1000);
        completes(index, A, 7);
        assertEquals(List.of(CheckStatus.DISPUTE, other), fixture.store.status().alarms());
        completes(index, B, 7);
        assertEquals(List.of(other), fixture.store.status().alarms());
    }

    private CheckStatus reportPart(long index, String next, long... members) {
        for (long member : members) {
            fixture.apply(new ReportCheck(index, new Report(member, false, 7, ""), Bytes.utf8(next), 100));
        }
        return fixture.store.status().checks();
    }

    @Test
    void shouldContinueACheckWithThePartThatIsIncomplete() throws IOException {
        fixture.apply(new Upgrade(ClusterVersion.V2_0, null));
        long first = begin(1000);
        CheckStatus status = reportPart(first, "b", A, B);
        assertTrue(status.continues() && !status.isComplete());

        assertFalse(reportPart(begin(2000), "c", A).continues());
        fixture.close();
        fixture = new Fixture(directory);
        long repeated = begin(3000);
        assertEquals(
                new CheckProgress(first, 100, Bytes.utf8("b"), Bytes.EMPTY, 0),
                fixture.store.status().checks().progress());
        assertTrue(reportPart(repeated, "c", A, B).continues());

        long last = begin(4000);
        assertFalse(completes(last, A, 1));
        assertTrue(completes(last, B, 1));
        assertEquals(first, fixture.store.status().checks().firstIndex());

        begin(5000);
        assertEquals(CheckProgress.NONE, fixture.store.status().checks().progress());
    }
}
