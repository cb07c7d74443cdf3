package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensus.MemoryPlan;
import org.junit.jupiter.api.Test;

final class LiveStoreTest {
    private static final long MIB = 1 << 20;

    @Test
    void shouldGiveTheRangeCacheItsDefaultShare() {
        assertThat(LiveStore.options(MemoryPlan.DEFAULT).rangeCacheBytes()).isEqualTo(8 * MIB);
    }

    @Test
    void shouldKeepTheRangeCacheWithinAHeapThatIsSmallerThanTheLimitAllows() {
        MemoryPlan smallHeap = new MemoryPlan(16_384 * MIB, 256 * MIB);

        assertThat(LiveStore.options(smallHeap).rangeCacheBytes()).isEqualTo(smallHeap.rangeCacheBytes());
    }
}
