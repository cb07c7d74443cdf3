package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HighWaterMarkTest {
    /**
     * A follower that becomes leader forgets the commit indices of other peers, so the source can drop from 88 to 87.
     */
    @Test
    void shouldNotDecreaseWithItsSource() {
        AtomicLong source = new AtomicLong(88);
        HighWaterMark highest = new HighWaterMark(source::get);
        assertEquals(88, highest.value());
        source.set(87);
        assertEquals(88, highest.value());
        source.set(90);
        assertEquals(90, highest.value());
    }
}
