package io.cairn.consensus.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.DiskSpace.Level;
import io.cairn.consensus.DiskWatermarks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DiskLevelPolicyTest {
    private final DiskLevelPolicy rule = new DiskLevelPolicy(new DiskWatermarks(1000, 500, 100, 10));

    @ParameterizedTest
    @CsvSource({
        "OK, 1000, OK",
        "OK, 999, LOW",
        "OK, 500, LOW",
        "OK, 499, PURGING",
        "OK, 100, PURGING",
        "OK, 99, REFUSING",
        "LOW, 1249, LOW",
        "LOW, 1250, OK",
        "LOW, 500, LOW",
        "LOW, 499, PURGING",
        "PURGING, 624, PURGING",
        "PURGING, 625, LOW",
        "PURGING, 1250, OK",
        "PURGING, 100, PURGING",
        "REFUSING, 124, REFUSING",
        "REFUSING, 125, PURGING",
        "REFUSING, 625, LOW",
        "REFUSING, 1249, LOW",
        "REFUSING, 1250, OK",
        "REFUSING, 50, REFUSING",
        "REFUSING, 49, FULL",
        "FULL, 61, FULL",
        "FULL, 62, REFUSING",
        "FULL, 125, PURGING"
    })
    void shouldLeaveALevelOnlyWithAQuarterMoreThanItsMark(Level now, long free, Level next) {
        assertEquals(next, rule.next(now, free));
    }

    @ParameterizedTest
    @EnumSource
    void shouldDoNothingWithoutMarks(Level now) {
        assertEquals(Level.OK, new DiskLevelPolicy(new DiskWatermarks(0, 0, 0, 0)).next(now, 0));
    }

    @Test
    void shouldOnlyWarnWhenNoOtherMarkIsSet() {
        assertEquals(Level.LOW, new DiskLevelPolicy(new DiskWatermarks(1000, 0, 0, 0)).next(Level.OK, 0));
    }
}
