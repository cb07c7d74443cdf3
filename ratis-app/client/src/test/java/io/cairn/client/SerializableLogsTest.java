package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.api.channel.StalenessHeader;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SerializableLogsTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "99, 99", "1500, 1500", "1599, 1500", "30000, 30000"})
    void shouldNeverWidenABound(long millis, long rounded) {
        assertEquals(Duration.ofMillis(rounded), SerializableLogs.rounded(Duration.ofMillis(millis)));
    }

    @Test
    void shouldKeepTheLongestBoundAndRejectANegativeOne() {
        assertEquals(StalenessHeader.ANY, SerializableLogs.rounded(StalenessHeader.ANY));
        assertEquals(StalenessHeader.ANY, SerializableLogs.rounded(ChronoUnit.FOREVER.getDuration()));
        assertThrows(IllegalArgumentException.class, () -> SerializableLogs.rounded(Duration.ofNanos(-1)));
    }
}
