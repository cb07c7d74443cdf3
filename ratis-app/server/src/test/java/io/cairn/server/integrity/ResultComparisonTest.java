package io.cairn.server.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.common.Bytes;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ResultComparisonTest {
    private static final Set<Long> VOTERS = Set.of(1L, 2L, 3L);

    private final ResultHashes own = new ResultHashes("Bank");
    private final ResultComparison comparison = new ResultComparison(own, 1);

    /** Otherwise the other two would miss its result, and serve for as long as they wait for a third opinion. */
    @Test
    void shouldStillRespondForTwoRoundsAfterAllOthersDiffer() {
        own.record(5, 1, Bytes.EMPTY);
        comparison.compare(5, Map.of(2L, Map.of(5L, 2), 3L, Map.of(5L, 3)), VOTERS);

        assertThat(comparison.endRound(VOTERS)).isEmpty();
        assertThat(comparison.endRound(VOTERS)).isEmpty();
        assertThat(comparison.endRound(VOTERS)).isPresent();
    }

    @Test
    void shouldRememberAResultHoweverManyEntriesWithoutTheMachineFollow() {
        own.record(5, 1, Bytes.EMPTY);
        own.record(1_000_000, 1, Bytes.EMPTY);

        comparison.compare(1_000_000, Map.of(2L, Map.of(5L, 2)), VOTERS);

        assertThat(comparison.isDisputed()).isTrue();
    }

    @Test
    void shouldKeepADisputeThatItsOwnHashesHaveForgotten() {
        own.record(5, 1, Bytes.EMPTY);
        comparison.compare(5, Map.of(2L, Map.of(5L, 2)), VOTERS);
        for (int entry = 1; entry <= ResultHashes.KEPT; entry++) {
            own.record(5L + entry, 1, Bytes.EMPTY);
        }

        comparison.compare(5L + ResultHashes.KEPT, Map.of(), VOTERS);

        assertThat(own.hashes(0, 5)).isEmpty();
        assertThat(comparison.isDisputed()).isTrue();
    }
}
