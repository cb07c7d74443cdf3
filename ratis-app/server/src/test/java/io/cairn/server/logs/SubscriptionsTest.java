package io.cairn.server.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.MemoryPlan;
import io.cairn.store.auth.Tenant;
import io.cairn.store.model.LogSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SubscriptionsTest {
    /** Only records that were just written may be read on an event loop. After an install, they come from the disk. */
    @Test
    void shouldTellAnEntryFromAnInstalledSnapshot() {
        Subscriptions subscriptions = new Subscriptions(MemoryPlan.DEFAULT);
        List<Boolean> justWritten = new ArrayList<>();
        try (var subscription =
                Objects.requireNonNull(subscriptions.add(LogSelector.log("l"), Tenant.ADMIN, justWritten::add))) {
            subscription.rearm();
            subscriptions.changed(Set.of("l"), 1);
            subscription.rearm();
            subscriptions.changedAll();
        }

        assertEquals(List.of(true, false), justWritten);
    }
}
