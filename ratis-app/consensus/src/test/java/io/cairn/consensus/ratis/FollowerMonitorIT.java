package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.ratis.repair.EntryPause;
import io.cairn.consensus.ratis.repair.QuorumWatchdog;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowerMonitorIT {
    /** The watchdog queries every peer, and Ratis has no match indices on a follower. */
    @Test
    void shouldReportNoVotersAndNoStallOnAFollower(@TempDir Path directory) throws Exception {
        try (IdleFollower follower = new IdleFollower(directory)) {
            FollowerMonitor monitor = new FollowerMonitor(
                    follower.division(), new EntryPause(peer -> false), successor -> new CompletableFuture<>());

            assertEquals(List.of(), monitor.voters());
            assertEquals(QuorumWatchdog.NOT_STALLED, monitor.stalledAt());
        }
    }
}
