package io.cairn.store.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.keys.RevisionTimes.Lookup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClockStallsTest {
    private static final long HOUR = 3600;

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory.resolve("old"));
        fixture.timeMillis = 1000;
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void putAt(long... seconds) {
        for (long second : seconds) {
            fixture.timeMillis = second * 1000;
            fixture.apply(Fixture.put("k", "v"));
        }
    }

    private String at(long second) {
        try (View view = fixture.store.view()) {
            Lookup lookup = view.times().revisionAt(Instant.ofEpochSecond(second));
            return lookup instanceof Lookup.Found found
                    ? Long.toString(found.revision())
                    : ((Lookup.Unknown) lookup).reason().replaceAll(".*the revisions (.*?)\\. .*", "$1");
        }
    }

    @Test
    void shouldNameTheCandidatesWhileAClockIsBehindAlsoAfterARestart() throws IOException {
        putAt(100, 2 * HOUR, HOUR + 10);
        fixture.close();
        fixture = new Fixture(directory.resolve("old"));
        putAt(HOUR + 20, 2 * HOUR + 30, 2 * HOUR + 40);

        assertEquals(List.of("2", "3 to 5", "6"), List.of(at(200), at(2 * HOUR + 15), at(2 * HOUR + 35)));
    }

    @Test
    void shouldNameTheCandidatesAfterAClockWasAhead() {
        putAt(100, HOUR, 120, 140);

        assertEquals("2 to 5", at(130));
    }

    @Test
    void shouldTolerateTheDifferenceBetweenTwoLeaders() {
        putAt(100, 200, 199, 210);

        assertEquals("4", at(205));
    }

    @Test
    void shouldMergeTheOldestInsteadOfForgettingThem() {
        LongStream.rangeClosed(1, 40).forEach(hour -> putAt(hour * HOUR, hour * HOUR - 60, hour * HOUR + 60));

        assertTrue(at(HOUR + 30).contains(" to "), at(HOUR + 30));
    }
}
