package io.cairn.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.tools.restore.DirectoryReport;
import io.cairn.tools.restore.RecoveryReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the findings that are derived from a recovery report. scripts/dev/test/secure.sh covers real directories. */
class DirectoryDiagnosisTest {
    private static Finding finding(String phase, boolean raftLogLost, List<String> problems, long freeBytes) {
        DirectoryReport directory = new DirectoryReport(
                Path.of("n1"),
                new DirectoryReport.Peer("n1", 1, 2),
                phase,
                1,
                new DirectoryReport.Extent(1, 1, 1, 1, 0, 1),
                0,
                0,
                raftLogLost,
                true,
                problems);
        RecoveryReport report = new RecoveryReport(List.of(directory), Optional.empty(), 1, 3, List.of(), false, "");
        List<Finding> findings = new DirectoryDiagnosis(report).findings(path -> freeBytes);
        assertEquals(1, findings.size());
        return findings.get(0);
    }

    @Test
    void shouldNotGiveUpADirectoryThatMayBeNeeded() {
        String store =
                finding("started", false, List.of("store"), Long.MAX_VALUE).advice();
        assertFalse(store.contains("reset"), store);
        String log = finding("started", true, List.of("log"), Long.MAX_VALUE).advice();
        assertTrue(log.startsWith("if a majority") && log.endsWith("recover inspect n1`"), log);
    }

    @Test
    void shouldFindWhatKeepsAnIntactDirectoryFromServing() {
        assertTrue(
                finding("removed", false, List.of(), Long.MAX_VALUE).problem().startsWith("was removed"));
        assertTrue(
                finding("joining", false, List.of(), Long.MAX_VALUE).problem().endsWith("had joined"));
        assertEquals(
                "has 0 B left on its disk",
                finding("started", false, List.of(), 0).problem());
    }
}
