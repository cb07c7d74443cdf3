package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.HostPort;
import io.cairn.server.trace.Tracing;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TracingTest {
    private static final String ON = "--enable-distributed-tracing";

    private static @Nullable Tracing read(String... flags) throws ConfigException {
        return PeerConfigReader.read(flags, Map.of(), warning -> {}).api().tracing();
    }

    @Test
    void shouldReadEtcdsFlags() throws ConfigException {
        assertNull(read());
        assertEquals(new Tracing(new HostPort("localhost", 4317, false), "cairn", "n1", 0), read(ON));
        assertEquals(
                new Tracing(new HostPort("::1", 7, false), "s", "i", 0.25),
                read(
                        ON,
                        "--distributed-tracing-address=[::1]:7",
                        "--distributed-tracing-service-name=s",
                        "--distributed-tracing-instance-id=i",
                        "--distributed-tracing-sampling-rate=250000"));
    }

    @Test
    void shouldRejectInvalidValues() {
        for (String flag : List.of(
                "--distributed-tracing-address=host",
                "--distributed-tracing-address=http://host:1",
                "--distributed-tracing-sampling-rate=1000001")) {
            String message =
                    assertThrows(ConfigException.class, () -> read(ON, flag)).getMessage();
            assertTrue(message.startsWith(flag), message);
        }
    }
}
