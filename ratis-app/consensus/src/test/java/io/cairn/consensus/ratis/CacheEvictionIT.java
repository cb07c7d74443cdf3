package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheEvictionIT {
    private static final long CLUSTER = 77;
    private static final long OWN = 0xcac4e;

    private static boolean evictionRuns() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .anyMatch(name -> name.contains(Long.toHexString(OWN)) && name.contains("cacheEviction"));
    }

    @Test
    void shouldTerminateTheEvictionThreadBeforeRatisClosesItsLog(@TempDir Path directory) throws IOException {
        Set<Boolean> ranAtClose = ConcurrentHashMap.newKeySet();
        Delivered consumer = new Delivered() {
            /** Ratis closes its state machine before its log. */
            @Override
            public void failed(String what, Throwable cause) {
                ranAtClose.add(evictionRuns());
            }
        };
        int port = Ports.free();
        var options = new RatisServer.Options(directory, OWN, "127.0.0.1", port, Duration.ofHours(1));
        var alone = new Configuration(List.of(new Participant(OWN, "127.0.0.1:" + port, true)), List.of());
        try (RatisServer server = consumer.raft(options, CLUSTER, alone)) {
            server.start(CLUSTER);
            assertTrue(evictionRuns());
        }
        assertEquals(Set.of(false), ranAtClose);
    }
}
