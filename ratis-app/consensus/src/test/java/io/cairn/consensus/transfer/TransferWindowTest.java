package io.cairn.consensus.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransferWindowTest {
    private record Request(int bytes, long sentMillis, long arrivesMillis) {}

    /** Keeps the window full on a link that sends one chunk after the other, and returns the longest wait for a response. */
    private static Duration longestWait(TransferWindow window, long bytesPerSecond, long total) {
        Deque<Request> inFlight = new ArrayDeque<>();
        long now = 0;
        long linkFree = 0;
        long longest = 0;
        for (long received = 0; received < total; ) {
            while (inFlight.stream().mapToInt(Request::bytes).sum() + window.chunkBytes() <= window.bytes()) {
                linkFree = Math.max(now, linkFree) + 1000L * window.chunkBytes() / bytesPerSecond;
                inFlight.add(new Request(window.chunkBytes(), now, linkFree));
            }
            Request response = inFlight.remove();
            now = response.arrivesMillis();
            longest = Math.max(longest, now - response.sentMillis());
            window.received(response.bytes(), Duration.ofMillis(now - response.sentMillis()));
            received += response.bytes();
        }
        return Duration.ofMillis(longest);
    }

    @ParameterizedTest
    @ValueSource(longs = {20, 100, 700, 10_000, 1_000_000})
    void shouldNeverQueueEnoughForARequestToTimeOut(long kilobitsPerSecond) {
        Duration longest = longestWait(new TransferWindow(), kilobitsPerSecond * 125, 64 << 20);
        assertTrue(longest.compareTo(TransferLimits.CHUNK_TIMEOUT) < 0, longest::toString);
    }

    @Test
    void shouldKeepSeveralFullChunksInFlightOnAFastLink() {
        TransferWindow window = new TransferWindow();
        longestWait(window, 100 << 20, 16 << 20);
        assertEquals(TransferLimits.CHUNK_BYTES, window.chunkBytes());
        assertTrue(window.bytes() >= 8 * TransferLimits.CHUNK_BYTES);
    }
}
