package io.cairn.consensus.transport;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerPortIT {
    @Test
    void shouldFreeItsAddressWhenClosedWhileItsThreadIsBusy() throws IOException {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", Ports.free());
        CompletableFuture<?> busy = new CompletableFuture<>();
        PeerPort.Responder responder = (method, request) -> {
            ThreadExecutorMap.currentExecutor().execute(() -> {
                busy.complete(null);
                Await.pause(Duration.ofMillis(500));
            });
            return CompletableFuture.completedFuture(request);
        };
        try (PeerTransport transport = new PeerTransport("test", null);
                PeerPort port = new PeerPort(address, null, () -> responder)) {
            transport
                    .call("127.0.0.1:" + port.port(), new byte[1], Await.LONG, true)
                    .join();
            busy.join();
        }
        assertDoesNotThrow(() -> new PeerPort(address, null, () -> responder).close());
    }
}
