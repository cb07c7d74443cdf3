package io.cairn.chaos.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.chaos.check.WriterSearch.Matching;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MatchingTest {
    private static Invocation deletion(long id) {
        return new Invocation(
                id,
                1,
                1,
                "n1",
                DeleteRangeRequest.getDefaultInstance(),
                1,
                2,
                new Completion.Unknown("DEADLINE_EXCEEDED", ""));
    }

    /**
     * A delete with an unknown outcome may also match the revision of a lease expiry. If it were assigned to that
     * revision, the revision that it really created would be left unexplained, as happened with seed 6.
     */
    @Test
    void shouldGiveAContestedOperationToTheFirstRevision() {
        Invocation only = deletion(1);
        assertEquals(Map.of(35L, only), new Matching(List.of(35L, 27L), List.of(only), (r, op) -> true).pairs());
    }

    @Test
    void shouldReassignAnOperationToMatchAnotherRevision() {
        Invocation any = deletion(1);
        Invocation late = deletion(2);
        Matching matching = new Matching(List.of(27L, 35L), List.of(any, late), (r, op) -> op == any || r == 27);
        assertEquals(Map.of(27L, late, 35L, any), matching.pairs());
    }
}
