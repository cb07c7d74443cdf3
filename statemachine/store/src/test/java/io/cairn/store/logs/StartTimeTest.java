package io.cairn.store.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.LogSelector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log has records at the times 1000, 2000, 2000 and 3000. */
class StartTimeTest {
    private Fixture fixture;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        fixture = new Fixture(directory);
        fixture.apply(new Upgrade(ClusterVersion.V1_1, null));
        for (int second = 1; second <= 3; second++) {
            fixture.timeMillis = 1000L * second;
            fixture.apply(second == 2 ? Fixture.append("o/1", 0, "a", "b") : Fixture.append("o/1", 0, "a"));
        }
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /**
     * Returns the positions that are read, or the kind of gap that stops the read. Reading by name and by prefix must
     * give the same result.
     */
    private String since(long millis, boolean skipsRemoved) {
        Set<String> seen = new HashSet<>();
        for (LogSelector logs : List.of(LogSelector.log("o/1"), LogSelector.prefix("o/"))) {
            try (View view = fixture.store.view()) {
                LogReader reader = view.logs().reader(logs);
                List<Long> positions = new ArrayList<>();
                reader.read(
                        reader.seek(new ReadStart.Time(millis, skipsRemoved), () -> {}),
                        record -> positions.add(record.position()));
                seen.add(positions.toString());
            } catch (GapException e) {
                seen.add(e.gap().kind().name());
            }
        }
        return String.join(" or ", seen);
    }

    @Test
    void shouldFailOnlyIfARecordFromThatTimeOnWasTrimmed() {
        fixture.apply(new Trim("o/1", 2));
        assertEquals("TRIMMED", since(1000, false));
        assertEquals("[2, 3, 4]", since(1001, false));

        fixture.apply(new Trim("o/1", 3));
        assertEquals("TRIMMED", since(2000, false));
        assertEquals("[3, 4]", since(2000, true));

        fixture.apply(new Trim("o/1", 5));
        assertEquals("TRIMMED", since(3000, false));
        assertEquals("[]", since(3001, false));
    }

    @Test
    void shouldFailIfSuchARecordWasDeletedWithItsLog() {
        fixture.apply(new Trim("o/1", 5), new DeleteLog("o/1", false));
        fixture.timeMillis = 4000;
        fixture.apply(Fixture.append("o/1", 0, "new"));

        assertEquals("DELETED", since(3000, false));
        assertEquals("[1]", since(3001, false));
    }
}
