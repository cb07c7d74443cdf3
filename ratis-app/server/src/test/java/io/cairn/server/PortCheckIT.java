package io.cairn.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.StartRefusedException;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Ports;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PortCheckIT {
    private final int first = Ports.free();
    private final int second = Ports.free();

    private PeerConfig listeningOn(String... clientUrls) throws Exception {
        return PeerConfigReader.read(
                new String[] {
                    "--listen-client-urls=" + String.join(",", clientUrls),
                    "--listen-peer-urls=http://127.0.0.1:" + Ports.free(),
                    "--listen-metrics-urls=http://127.0.0.1:" + Ports.free(),
                    "--auto-tls"
                },
                Map.of(),
                warning -> {});
    }

    @Test
    void shouldRejectOneAddressForTwoUrls() throws Exception {
        PeerConfig config = listeningOn("https://127.0.0.1:" + first, "http://127.0.0.1:" + first);
        String why = assertThrows(StartRefusedException.class, () -> PortCheck.require(config))
                .getMessage();
        assertTrue(why.startsWith("cannot listen on 127.0.0.1:" + first + " (--listen-client-urls)"), why);
    }

    @Test
    void shouldReportThatAnAddressIsNotOfThisHost() throws Exception {
        PeerConfig config = listeningOn("https://192.0.2.1:" + first);
        String why = assertThrows(StartRefusedException.class, () -> PortCheck.require(config))
                .getMessage();
        assertTrue(why.contains("192.0.2.1 is not an address of this machine"), why);
    }

    @Test
    void shouldLeaveThePortsFree() throws Exception {
        PeerConfig config = listeningOn("https://127.0.0.1:" + first, "http://127.0.0.1:" + second);
        assertDoesNotThrow(() -> PortCheck.require(config));
        assertDoesNotThrow(() -> PortCheck.require(config));
    }
}
