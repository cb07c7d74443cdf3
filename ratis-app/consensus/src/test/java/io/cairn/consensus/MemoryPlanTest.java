package io.cairn.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryPlanTest {
    private static final long MIB = 1 << 20;

    /** The heap that the budgets must leave free, for an idle peer's objects and for the young generation. */
    private static final long SPARE_BYTES = 20 * MIB;

    private static MemoryPlan plan(long limitMebibytes) {
        return new MemoryPlan(limitMebibytes * MIB, (limitMebibytes - 64) / 2 * MIB);
    }

    @ParameterizedTest
    @ValueSource(longs = {256, 300, 512, 1024, 8192, 65_536})
    void shouldFitAllBudgetsIntoTheHeap(long limitMebibytes) {
        MemoryPlan plan = plan(limitMebibytes);

        long port = plan.requestBytes() + plan.responseBytes() + plan.connectionBytes();
        long writes = plan.proposalBytes() + plan.batchBytes() + plan.entryBytes();
        long raftLog = 256 * plan.logEntries() + 3 * plan.raftLogSegmentBytes();
        long watches = 512 * plan.watches() + plan.watchKeyBytes() + 3 * plan.watchWindowBytes();
        long others = 192 * plan.leases() + 768 * plan.subscribers() + plan.rangeCacheBytes() + plan.rowCacheBytes();

        long total = port + writes + raftLog + watches + others;
        assertTrue(total + SPARE_BYTES <= plan.heapBytes(), total / MIB + " MiB");
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 5, 10})
    void shouldQueueTheLargestRequest(long requestMebibytes) {
        long bytes = requestMebibytes * MIB;
        MemoryPlan plan = plan(MemoryPlan.limitForRequests(bytes) / MIB);

        assertTrue(Math.min(plan.proposalBytes(), plan.batchBytes()) > bytes + MIB / 2);
    }
}
