package io.cairn.server.budget;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.Tenant;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {
    private final PortBudgets budgets = TestBudgets.of(1 << 20, 8 << 20, 8 << 20);

    /**
     * Returns whether a connection is still open after half a minute of steady progress, during which it holds the
     * given fraction of an exhausted request budget.
     */
    private boolean survives(Tenant tenant, double part) {
        budgets.requireLoginWhile(() -> true);
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        channel.freezeTime();
        budgets.admit(channel, false);
        ConnectionMemory memory = ConnectionMemory.of(channel);
        memory.admitCallOf(tenant);
        memory.requests().tryAcquire((long) (part * budgets.requests().limit()));
        ConnectionMemory.Transfer transfer = memory.begin(budgets.requests());
        for (int second = 0; second < 30; second++) {
            budgets.requests().hasAvailable(Integer.MAX_VALUE);
            transfer.progress();
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
        boolean open = channel.isOpen();
        channel.close();
        return open;
    }

    @Test
    void shouldCloseASlowConnectionOnlyIfItsUserHoldsMoreThanAShareOfWhatOthersNeed() {
        assertFalse(survives(Tenant.user("eve"), 0.9));
        assertTrue(survives(Tenant.user("eve"), 0.5));
        assertTrue(survives(Tenant.ADMIN, 0.9));
    }
}
