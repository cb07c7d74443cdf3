package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HighWaterMarkTest {
    /** A follower that becomes leader forgets which commits others told it of, and knows its own only: 88 became 87. */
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
