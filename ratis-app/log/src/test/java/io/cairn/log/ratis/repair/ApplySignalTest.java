package io.cairn.log.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;

class ApplySignalTest {
    @Test
    void shouldKeepASignalThatRatisWouldForget() throws InterruptedException {
        assertFalse(remembers(new AwaitForSignal("ratis")), "Ratis no longer needs this repair");
        assertTrue(remembers(new ApplySignal()));
    }

    private static boolean remembers(AwaitForSignal signal) throws InterruptedException {
        signal.signal();
        signal.signal();
        return signal.await(1, TimeUnit.MILLISECONDS) && !signal.await(1, TimeUnit.MILLISECONDS);
    }
}
