package io.cairn.server.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.MemoryPlan;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Tenant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SubscriptionsTest {

    @Test
    void shouldWakeForAnEntryAndForAnInstalledSnapshot() {
        Subscriptions subscriptions = new Subscriptions(MemoryPlan.DEFAULT);
        AtomicInteger wakeups = new AtomicInteger();
        try (var subscription = Objects.requireNonNull(
                subscriptions.add(LogSelector.log("l"), Tenant.ADMIN, wakeups::incrementAndGet))) {
            subscription.rearm();
            subscriptions.changed(Set.of("l"), 1);
            subscription.rearm();
            subscriptions.changedAll();
        }

        assertEquals(2, wakeups.get());
    }
}
