package io.cairn.explorer;

import io.cairn.common.HostPort;
import io.cairn.testkit.Ports;
import java.util.List;
import java.util.stream.Stream;

/**
 * The ports of one cluster. Scenarios that run one after the other share them, since the test kit never releases a
 * port.
 */
final class PortBlock {
    /** The maximum number of peers, which allows for five initial members and three peers that join later. */
    static final int PEERS_MAX = 8;

    private final List<Integer> ports =
            Stream.generate(Ports::free).limit(2 * PEERS_MAX).toList();

    /** Returns the address of the peer's proxy, where the other peers reach it. */
    HostPort advertised(String peer) {
        return address(2 * position(peer));
    }

    HostPort listening(String peer) {
        return address(2 * position(peer) + 1);
    }

    private static int position(String peer) {
        return Integer.parseInt(peer.substring(1)) - 1;
    }

    private HostPort address(int position) {
        return HostPort.parse("127.0.0.1:" + ports.get(position), false);
    }
}
