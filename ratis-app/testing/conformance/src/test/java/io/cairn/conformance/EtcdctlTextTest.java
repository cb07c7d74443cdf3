package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdctlTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"ID\":%d,\"isLearner\":true}",
                "{\"cluster_id\":%d}",
                "\"MemberID\" : %d",
                "Member %16x added",
                "%x, unstarted, ",
                "lease %016x granted"
            })
    void shouldHideRandomIdsOfEveryLength(String format) {
        String longest = EtcdctlText.of(format.formatted(Long.MAX_VALUE));
        for (long id = Long.MAX_VALUE; id > 1L << 36; id /= 2) {
            assertEquals(longest, EtcdctlText.of(format.formatted(id)));
        }
    }

    @Test
    void shouldKeepRevisions() {
        assertEquals("{\"revision\":42}", EtcdctlText.of("{\"revision\":42}"));
    }
}
