package io.cairn.consensus.propose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ClientId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairQueueTest {
    private static final ClientId BUSY = new ClientId.User("busy");
    private static final ClientId QUIET = new ClientId.User("quiet");

    private final FairQueue<String> queue = new FairQueue<>();

    @Test
    void shouldServeANewClientBeforeTheBacklogOfAnother() {
        add(BUSY, 10, "b1", "b2", "b3", "b4");
        assertEquals("b1", queue.poll());
        add(QUIET, 10, "q1");

        assertEquals(List.of("b2", "q1", "b3", "b4"), drain());
    }

    @Test
    void shouldShareByCostAndNotByCount() {
        add(BUSY, 30, "b1", "b2");
        add(QUIET, 10, "q1", "q2", "q3", "q4", "q5");

        assertEquals(List.of("q1", "q2", "b1", "q3", "q4", "q5", "b2"), drain());
    }

    @Test
    void shouldEvictTheNewestItemOfTheLongestBacklog() {
        add(BUSY, 10, "b1", "b2");
        add(QUIET, 15, "q1");

        assertEquals("b2", queue.pollLongest());
        assertEquals("q1", queue.pollLongest());
        assertEquals("b1", queue.pollLongest());
        assertNull(queue.pollLongest());
    }

    @Test
    void shouldKeepOrderAndTotalsWhenItemsAreRemoved() {
        add(BUSY, 10, "gone1", "b2", "gone3");
        add(QUIET, 15, "q1");

        assertEquals(List.of("gone1", "gone3"), queue.removeIf(item -> item.startsWith("gone")));
        assertEquals(2, queue.size());
        assertEquals(25, queue.cost());
        assertEquals(List.of("q1", "b2"), drain());
    }

    @Test
    void shouldServeACheapItemBeforeTheCostlyOnesOfManyClients() {
        for (int i = 0; i < 100; i++) {
            add(new ClientId.User("busy" + i), 1000, "costly");
        }
        queue.poll();
        add(QUIET, 10, "cheap");
        assertEquals("cheap", queue.poll());
    }

    @Test
    void shouldNotStarveACostlyItemWithCheapOnes() {
        add(BUSY, 1000, "costly");
        int served = 0;
        do {
            add(QUIET, 10, "cheap");
        } while ("cheap".equals(queue.poll()) && ++served < 1000);
        assertTrue(served <= 200, served + " cheap items went first");
    }

    private void add(ClientId client, long cost, String... items) {
        for (String item : items) {
            queue.add(client, item, cost);
        }
    }

    private List<String> drain() {
        List<String> items = new ArrayList<>();
        while (!queue.isEmpty()) {
            items.add(queue.poll());
        }
        return items;
    }
}
