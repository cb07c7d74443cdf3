package io.cairn.server.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ReclaimRuleTest {
    private static final long MIB = 1 << 20;

    private final ReclaimRule rule = new ReclaimRule();

    @Test
    void shouldRewriteOnlyWhenMoreIsDeadThanLive() {
        assertFalse(rule.isDue(0, 16 * MIB, false));
        assertTrue(rule.isDue(0, 17 * MIB, false));
        assertFalse(rule.isDue(100 * MIB, 216 * MIB, false));
        assertTrue(rule.isDue(100 * MIB, 217 * MIB, false));
    }

    @Test
    void shouldNoticeTheTrimOfALogThatCompressesWell() {
        assertFalse(rule.isDue(1000 * MIB, 100 * MIB, false));
        assertTrue(rule.isDue(200 * MIB, 100 * MIB, false));
        rule.rewriting(200 * MIB);
        assertFalse(rule.isDue(200 * MIB, 20 * MIB, false));
    }

    @Test
    void shouldTakeASmallerGainOnALowDiskOnceForEachTrim() {
        assertFalse(rule.isDue(100 * MIB, 100 * MIB, true));
        assertFalse(rule.isDue(80 * MIB, 100 * MIB, false));
        assertTrue(rule.isDue(80 * MIB, 100 * MIB, true));
        rule.rewriting(80 * MIB);
        assertFalse(rule.isDue(80 * MIB, 100 * MIB, true), "the rewrite freed nothing");
    }

    @Test
    void shouldPauseOnlyAfterARewriteThatFreedLessThanItCopied() {
        assertEquals(0, ReclaimRule.pauseNanos(5, 217 * MIB, 100 * MIB));
        assertEquals(100, ReclaimRule.pauseNanos(5, 217 * MIB, 200 * MIB));
    }

    @Test
    void shouldNoticeADeletionThatIsSmallComparedToTheLiveData() {
        rule.isDue(1000 * MIB, 1000 * MIB, true);
        assertFalse(rule.isDue(990 * MIB, 1000 * MIB, true));
        assertTrue(rule.hasDeletions(990 * MIB));
        rule.rewriting(990 * MIB);
        assertFalse(rule.hasDeletions(990 * MIB));
    }
}
