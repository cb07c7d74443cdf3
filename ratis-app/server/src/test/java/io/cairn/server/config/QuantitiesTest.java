package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuantitiesTest {
    @ParameterizedTest
    @CsvSource({"0,0", "1048576,1048576", "1KiB,1024", "64MiB,67108864", "64 mib,67108864", "8GiB,8589934592", "7B,7"})
    void shouldReadSizes(String text, long bytes) throws ConfigException {
        assertEquals(bytes, Quantities.size(new SettingValue(Setting.RAFT_LOG_MAX_BYTES, text, "test")));
    }

    @ParameterizedTest
    @CsvSource({
        "500ms,500",
        "10s,10000",
        "30m,1800000",
        "1h,3600000",
        "1m30s,90000",
        "1s500ms,1500",
        "1.5s,1500",
        ".5h,1800000",
        "0,0",
        "2000us,2"
    })
    void shouldReadDurations(String text, long millis) throws ConfigException {
        assertEquals(
                Duration.ofMillis(millis), Quantities.duration(new SettingValue(Setting.SNAPSHOT_AGE, text, "test")));
    }

    @Test
    void shouldRejectADurationThatTimersWouldTakeForZero() {
        SettingValue given = new SettingValue(Setting.CORRUPT_CHECK_TIME, "999us", "test");
        assertThrows(ConfigException.class, () -> Quantities.duration(given));
    }

    @Test
    void shouldFindTheNearestWord() {
        assertEquals(
                "snapshot-age",
                SpellingSuggestions.closest("snapshot-ago", List.of("snapshot-keep", "snapshot-age", "name")));
        assertEquals(3, SpellingSuggestions.distance("kitten", "sitting"));
        assertEquals(4, SpellingSuggestions.distance("", "name"));
    }
}
