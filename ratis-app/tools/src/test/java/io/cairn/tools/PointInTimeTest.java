package io.cairn.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PointInTimeTest {
    private static final Clock CLOCK =
            Clock.fixed(Instant.parse("2026-12-24T14:00:00.700Z"), ZoneId.of("Europe/Berlin"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        14:05                     | 2026-12-24T14:05:00+01:00 (assuming the zone Europe/Berlin)
        9:05:30                   | 2026-12-24T09:05:30+01:00 (assuming the zone Europe/Berlin)
        2026-07-01 14:05          | 2026-07-01T14:05:00+02:00 (assuming the zone Europe/Berlin)
        13:05Z                    | 2026-12-24T13:05:00Z
        01:00+12:00               | 2026-12-24T13:00:00Z
        2026-10-25T02:30:00+01:00 | 2026-10-25T01:30:00Z
        2026-12-24t13:00:01.123z  | 2026-12-24T13:00:01.123Z
        2026-12-01                | 2026-12-01T00:00:00+01:00 (assuming the zone Europe/Berlin)
        2026-12-01 utc            | 2026-12-01T00:00:00Z
        2026-12-24 13:05:07 UTC   | 2026-12-24T13:05:07Z
        -7d                       | 2026-12-17T14:00:00Z
        -1h30m                    | 2026-12-24T12:30:00Z
        10m ago                   | 2026-12-24T13:50:00Z
        """)
    void shouldReadATimeAndNameTheZoneThatItAssumes(String text, String described) {
        PointInTime.Time time = (PointInTime.Time) PointInTime.parse(text, CLOCK);

        assertEquals(described, time.describe());
        PointInTime again = PointInTime.parse(time.toString(), CLOCK.withZone(ZoneId.of("Asia/Tokyo")));
        assertEquals(new PointInTime.Time(time.instant(), Optional.empty()), again);
    }

    @Test
    void shouldReadANumberAsARevision() {
        assertEquals(new PointInTime.Revision(3_100_000_004_711L), PointInTime.parse("3100000004711", CLOCK));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        15:01                | 2026-12-24T15:01:00+01:00 (assuming the zone Europe/Berlin) is in the future
        2027-01-01T00:00:00Z | is in the future
        2026-03-29T02:30     | does not exist in Europe/Berlin
        2026-10-25T02:30     | occurs twice in Europe/Berlin; use 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00
        25:00                | is not a valid time
        2026-02-30 10:00     | is not a valid time
        UTC                  | is not a point in time
        yesterday            | is not a point in time; use a revision
        0                    | is not a point in time
        99999999999999999999 | is not a point in time
        -5                   | duration
        """)
    void shouldReject(String text, String reason) {
        String message = assertThrows(IllegalArgumentException.class, () -> PointInTime.parse(text, CLOCK))
                .getMessage();

        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldReadAnyPastTimeInAnyZoneAndWhatItPrints() {
        Random random = new Random(Long.getLong("cairn.seed", 1));
        List<String> zones = ZoneId.getAvailableZoneIds().stream().sorted().toList();
        for (int i = 0; i < 5000; i++) {
            Clock clock = CLOCK.withZone(ZoneId.of(zones.get(random.nextInt(zones.size()))));
            Instant instant = clock.instant()
                    .minusNanos(random.nextLong(Duration.ofDays(10_000).toNanos()));
            PointInTime time = new PointInTime.Time(instant, Optional.empty());
            assertEquals(time, PointInTime.parse(time.toString(), clock));
            ZonedDateTime local = instant.atZone(clock.getZone());
            assertEquals(
                    time, PointInTime.parse(local.toOffsetDateTime().toString().replace('T', ' '), clock));
            if (clock.getZone()
                            .getRules()
                            .getValidOffsets(local.toLocalDateTime())
                            .size()
                    == 1) {
                assertEquals(
                        new PointInTime.Time(instant, Optional.of(clock.getZone())),
                        PointInTime.parse(local.toLocalDateTime().toString(), clock));
            }
        }
    }

    @Test
    void shouldRejectAnyOtherTextOrReadItAsSomethingThatItCanPrint() {
        Random random = new Random(Long.getLong("cairn.seed", 1));
        List<String> pieces = List.of(
                "2026-12-01",
                "1970-01-01",
                "13:05",
                ":07",
                ".5",
                "T",
                " ",
                "Z",
                "UTC",
                "+01",
                "-",
                "@",
                "0",
                "9",
                "99999999999",
                "d",
                "m",
                " ago",
                "x");
        int parsed = 0;
        for (int i = 0; i < 20_000; i++) {
            String text = random.ints(random.nextInt(5), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining());
            PointInTime point;
            try {
                point = PointInTime.parse(text, CLOCK);
            } catch (IllegalArgumentException rejected) {
                continue;
            }
            parsed++;
            assertEquals(
                    point.toString(), PointInTime.parse(point.toString(), CLOCK).toString(), text);
            assertThrows(IllegalArgumentException.class, () -> PointInTime.parse(text + " x", CLOCK), text);
        }
        assertTrue(parsed > 500, "parsed " + parsed);
    }
}
