package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.server.RaftServer.Division;

/** A real Ratis follower that has received one heartbeat, and whose timeouts are too long to expire during a test. */
public final class IdleFollower implements AutoCloseable {
    private static final long CLUSTER = 9;

    private final RatisServer server;

    public IdleFollower(Path directory) throws Exception {
        int port = Ports.free();
        Participant self = new Participant(1, "127.0.0.1:" + port, true);
        Participant leader = new Participant(2, "127.0.0.1:1", true);
        server = new Delivered()
                .raft(
                        new RatisServer.Options(directory, self.id(), "127.0.0.1", port, Duration.ofHours(1)),
                        CLUSTER,
                        new Configuration(List.of(self, leader), List.of()));
        server.start(CLUSTER);
        server.acceptRaftCalls();
        assertTrue(new ForgedHeartbeat(CLUSTER, 1, leader.id(), self.id(), 0).heardAt(port));
    }

    public Division division() {
        return Objects.requireNonNull(server.raft().division());
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
