package io.cairn.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.command.StoreReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The findings derived from a report. scripts/dev/test/secure.sh covers real directories. */
class DirectoryDiagnosisTest {
    private static Finding finding(Map<String, String> directory, long freeBytes) {
        List<Finding> findings = new DirectoryDiagnosis(
                        List.of(new StoreReport(directory)), new StoreReport(Map.of("majority", "false")))
                .findings(path -> freeBytes);
        assertEquals(1, findings.size());
        return findings.get(0);
    }

    @Test
    void shouldNotGiveUpADirectoryThatMayBeNeeded() {
        String store = finding(Map.of("problem.0", "store", "log_lost", "false"), Long.MAX_VALUE)
                .advice();
        assertFalse(store.contains("reset"), store);
        String log = finding(Map.of("problem.0", "log", "log_lost", "true", "path", "n1"), Long.MAX_VALUE)
                .advice();
        assertTrue(log.startsWith("if a majority") && log.endsWith("recover inspect 'n1'`"), log);
    }

    @Test
    void shouldFindWhatKeepsAnIntactDirectoryFromServing() {
        assertTrue(finding(Map.of("phase", "removed"), Long.MAX_VALUE).problem().startsWith("was removed"));
        assertTrue(finding(Map.of("phase", "joining"), Long.MAX_VALUE).problem().endsWith("had joined"));
        assertEquals("has 0 B left on its disk", finding(Map.of(), 0).problem());
    }
}
