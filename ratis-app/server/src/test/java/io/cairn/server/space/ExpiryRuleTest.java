package io.cairn.server.space;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ExpiryRuleTest {
    private static final long MIB = 1 << 20;

    private final ExpiryRule rule = new ExpiryRule();

    @Test
    void shouldBeDueOnceTheFilesHaveGrownByAnEighthOfTheLiveData() {
        assertFalse(rule.isDue(4000 * MIB, 900 * MIB, MIB));
        assertFalse(rule.isDue(4000 * MIB, 800 * MIB, MIB));
        assertFalse(rule.isDue(4000 * MIB, 1300 * MIB, MIB));
        assertTrue(rule.isDue(4000 * MIB, 1301 * MIB, MIB));
        assertFalse(rule.isDue(4000 * MIB, 1301 * MIB, 100 * MIB), "the tables hold small records");

        rule.dropped();
        assertFalse(rule.isDue(4000 * MIB, 1301 * MIB, MIB));
    }
}
