package io.cairn.client.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.log.CursorShard;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShardAssignmentTest {
    private static final int ROUNDS = 48;

    /** All consumers of a round decide from the same view, which is the worst case for their requests. */
    @Test
    void shouldSettleOnEqualSharesAsConsumersJoinAndLeave() {
        long seed = new Random().nextLong();
        Random random = new Random(seed);
        for (int run = 0; run < 300; run++) {
            List<CursorShard.Builder> shards = Stream.generate(CursorShard::newBuilder)
                    .limit(1 + random.nextInt(64))
                    .toList();
            List<Long> leases = new ArrayList<>();
            for (int change = 0; change < 4; change++) {
                leases.removeIf(lease -> random.nextInt(3) == 0);
                shards.stream()
                        .filter(shard -> !leases.contains(shard.getHolder()))
                        .forEach(CursorShard.Builder::clearHolder);
                random.longs(1 + random.nextInt(4), 1, Long.MAX_VALUE).forEach(leases::add);
                IntStream.range(0, ROUNDS).forEach(round -> round(shards, leases, random));

                IntSummaryStatistics counts = leases.stream()
                        .mapToInt(lease -> (int) shards.stream()
                                .filter(shard -> shard.getHolder() == lease)
                                .count())
                        .summaryStatistics();
                assertEquals(shards.size(), counts.getSum(), "seed " + seed);
                assertTrue(counts.getMax() - counts.getMin() <= 1, "seed " + seed + ": " + counts);
                assertTrue(shards.stream().allMatch(shard -> shard.getSuccessor() == 0), "seed " + seed);
            }
        }
    }

    private static void round(List<CursorShard.Builder> shards, List<Long> leases, Random random) {
        List<CursorShard> view = shards.stream().map(CursorShard.Builder::build).toList();
        for (long lease : leases) {
            ShardAssignment assignment = ShardAssignment.of(view, lease, random);
            for (int index = 0; index < shards.size(); index++) {
                CursorShard.Builder shard = shards.get(index);
                if (assignment.acquire().contains(index) && shard.getHolder() == 0) {
                    shard.setHolder(lease).clearSuccessor();
                } else if (assignment.request().contains(index) && shard.getSuccessor() == 0) {
                    shard.setSuccessor(lease);
                } else if (!assignment.acquire().contains(index) && shard.getHolder() == lease) {
                    shard.clearHolder();
                }
            }
        }
    }

    @Test
    void shouldLeaveTheOnlyShardToItsHolder() {
        List<CursorShard> held = List.of(CursorShard.newBuilder().setHolder(1).build());
        assertEquals(List.of(), ShardAssignment.of(held, 2, new Random(1)).request());
    }
}
