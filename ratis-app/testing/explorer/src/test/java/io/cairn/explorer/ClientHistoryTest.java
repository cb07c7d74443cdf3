package io.cairn.explorer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientHistoryTest {
    private final Observations observations = new Observations();
    private final ClientHistory history = new ClientHistory(observations);

    @Test
    void shouldReportAReadWithoutAWriteThatWasAcknowledgedBefore() {
        long concurrent = history.latest();
        history.written("n1", history.latest(), "a", 2);
        history.read("n2", concurrent, 1, Map.of());
        assertEquals(List.of(), observations.violations());
        history.read("n2", history.latest(), 1, Map.of());
        expectViolation("stale read");
    }

    @Test
    void shouldReportAWriteBeforeOneThatWasRead() {
        history.read("n2", history.latest(), 2, Map.of(2L, "a"));
        history.written("n1", history.latest(), "a", 2);
        expectViolation("lost write");
    }

    @Test
    void shouldReportAnotherKeyInsteadOfAnAcknowledgedOne() {
        history.written("n1", history.latest(), "a", 2);
        history.read("n2", history.latest(), 2, Map.of(2L, "b"));
        expectViolation("two histories");
    }

    @Test
    void shouldReportAWriteThatWasAppliedTwice() {
        history.read("n2", history.latest(), 3, Map.of(3L, "a"));
        expectViolation("lost or repeated write");
    }

    @Test
    void shouldReportARejectedWriteThatIsReadLater() {
        history.rejected("a");
        history.read("n2", history.latest(), 2, Map.of(2L, "a=1"));
        expectViolation("rejected write");
    }

    @Test
    void shouldReportARejectedWriteThatWasReadBefore() {
        history.read("n2", history.latest(), 2, Map.of(2L, "a=1"));
        history.rejected("a");
        expectViolation("rejected write");
    }

    private void expectViolation(String words) {
        assertEquals(1, observations.violations().size());
        assertTrue(observations.violations().get(0).startsWith(words), observations.violations()::toString);
    }
}
