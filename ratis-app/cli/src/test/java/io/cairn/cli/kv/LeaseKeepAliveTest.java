package io.cairn.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Header;
import io.cairn.client.Leases.Lease;
import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Uses virtual time, which advances only while the command sleeps. */
class LeaseKeepAliveTest {
    private static final Duration TTL = Duration.ofHours(1);
    private static final Lease LEASE = new Lease(new Header(1, 1, 1, 1), 77, TTL.toSeconds());

    private final List<Lease> shown = new ArrayList<>();
    private final Virtual time = new Virtual();
    private int asked;

    private static final class Virtual implements Clock {
        private long now = -7;

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public long currentTimeMillis() {
            return Duration.ofNanos(now).toMillis();
        }

        @Override
        public void sleep(Duration time) {
            now += time.toNanos();
        }
    }

    /** The exception a client throws when no peer is reachable. */
    private static CairnException down() {
        try (CairnClient client = CairnClient.builder(List.of("127.0.0.1:1"))
                .connectTimeout(Duration.ofMillis(1))
                .build()) {
            return assertThrows(CairnException.class, () -> client.leases().renew(77));
        }
    }

    @Test
    void shouldContinueAfterAShortOutage() throws Exception {
        CairnException down = down();
        long start = time.nanoTime();
        CairnException why = LeaseCommand.KeepAlive.keep(
                () -> {
                    asked++;
                    if (asked == 1 || asked == 4) {
                        return LEASE;
                    }
                    throw down;
                },
                shown::add,
                time);
        assertSame(down, why);
        assertEquals(List.of(LEASE, LEASE), shown, "renewed again after two failures");
        Duration all = Duration.ofNanos(time.nanoTime() - start);
        Duration sure = TTL.dividedBy(3).plus(TTL);
        assertTrue(all.compareTo(sure) > 0 && all.compareTo(sure.plusSeconds(10)) < 0, "gave up after " + all);
    }

    @Test
    void shouldFailImmediatelyWhenItNeverReachedTheCluster() throws Exception {
        CairnException down = down();
        CairnException why = LeaseCommand.KeepAlive.keep(
                () -> {
                    throw down;
                },
                shown::add,
                time);
        assertSame(down, why);
        assertEquals(0, shown.size());
    }
}
