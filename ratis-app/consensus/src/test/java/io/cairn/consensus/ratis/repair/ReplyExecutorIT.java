package io.cairn.consensus.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cairn.consensus.ratis.IdleFollower;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplyExecutorIT {
    @Test
    void shouldBeTheExecutorOfAPeer(@TempDir Path directory) throws Exception {
        try (IdleFollower follower = new IdleFollower(directory)) {
            RatisInternals.get()
                    .wrapServerExecutor(
                            follower.division(), executor -> assertInstanceOf(ReplyExecutor.class, executor));
        }
    }
}
