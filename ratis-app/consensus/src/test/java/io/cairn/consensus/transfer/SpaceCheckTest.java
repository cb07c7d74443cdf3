package io.cairn.consensus.transfer;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.transfer.SpaceCheck.NoSpaceException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SpaceCheckTest {
    private static final long MIB = 1 << 20;

    private long freeBytes = 10 * MIB;
    private final SimulatedTime time = new SimulatedTime();
    private final SpaceCheck check = new SpaceCheck(() -> freeBytes, time);

    @Test
    void shouldAllowATransferThatFitsExactly() throws IOException {
        check.require(10 * MIB);
        assertEquals("", check.reason());
        assertThrows(NoSpaceException.class, () -> check.require(10 * MIB + 1));
    }

    @Test
    void shouldReportTheShortageUntilTheTransferFits() throws IOException {
        assertThrows(NoSpaceException.class, () -> check.require(12 * MIB));
        assertEquals("has no space for a snapshot: 12 MiB needed, 10 MiB available", check.reason());
        freeBytes = 12 * MIB;
        check.await();
        check.require(12 * MIB);
        assertEquals("", check.reason());
    }

    @Test
    void shouldNotRetryUntilSpaceIsFreedOrTheRetryIntervalPasses() {
        assertFalse(check.isStillLacking());
        assertThrows(NoSpaceException.class, () -> check.require(12 * MIB));
        assertTrue(check.isStillLacking());
        time.advance(TransferLimits.SPACE_RETRY_INTERVAL);
        assertFalse(check.isStillLacking(), "it may be less by now");
        assertDoesNotThrow(check::await);
        assertThrows(NoSpaceException.class, () -> check.require(11 * MIB));
        assertTrue(check.isStillLacking());
        freeBytes = 11 * MIB;
        assertFalse(check.isStillLacking());
    }
}
