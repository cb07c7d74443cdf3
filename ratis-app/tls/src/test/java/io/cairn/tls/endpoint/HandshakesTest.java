package io.cairn.tls.endpoint;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandshakesTest {
    @Test
    void shouldCloseTheOldestHandshakeAtTheLimit() {
        Handshakes handshakes = new Handshakes("client");
        List<EmbeddedChannel> connections = new ArrayList<>();
        for (int i = 0; i < Handshakes.MAX + 2; i++) {
            EmbeddedChannel connection = new EmbeddedChannel();
            connections.add(connection);
            handshakes.began(connection);
            if (i == 0) {
                handshakes.ended(connection);
            }
        }
        assertTrue(connections.get(0).isOpen(), "one whose handshake had ended");
        assertFalse(connections.get(1).isOpen(), "the oldest");
        assertTrue(connections.get(2).isOpen(), "the second oldest");
    }

    @Test
    void shouldCloseTheHandshakesOfTheHostThatHasMost() {
        Handshakes handshakes = new Handshakes("client");
        EmbeddedChannel quiet = new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return InetSocketAddress.createUnresolved("quiet", 1);
            }
        };
        handshakes.began(quiet);

        IntStream.range(0, 2 * Handshakes.MAX).forEach(i -> handshakes.began(new EmbeddedChannel()));

        assertTrue(quiet.isOpen());
    }
}
