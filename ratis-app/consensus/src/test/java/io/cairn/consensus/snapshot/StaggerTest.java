package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaggerTest {
    private static final Configuration MEMBERS = new Configuration(
            LongStream.of(1, 2, 3)
                    .mapToObj(id -> new Participant(id, "host" + id + ":2380", true))
                    .toList(),
            List.of());

    @ParameterizedTest
    @CsvSource({"2, 1, 0", "3, 1, 1", "1, 1, 2", "1, 2, 0", "3, 2, 1", "2, 2, 2", "3, 0, 2"})
    void shouldLetTheFollowersGoFirstAndTheLeaderLastEachTime(long own, long leader, int expectedSteps) {
        SimulatedTime time = new SimulatedTime();
        Stagger stagger = new Stagger(own, () -> MEMBERS, () -> leader, time);
        for (int snapshot = 0; snapshot < 2; snapshot++) {
            int steps = 0;
            for (; !stagger.tryAcquire(); steps++) {
                time.advance(Stagger.STEP);
            }
            stagger.release();
            assertEquals(expectedSteps, steps);
        }
    }
}
