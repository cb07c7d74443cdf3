package io.cairn.consensus.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerTransportIT {
    private static final byte[] ONE = {1};

    private final BlockingQueue<CompletableFuture<byte[]>> asked = new LinkedBlockingQueue<>();
    private final PeerTransport transport = new PeerTransport("test", null);
    private final int number = Ports.free();
    private PeerPort port;

    /** Echoes quick calls and leaves the others to the test. */
    @BeforeEach
    void listen() throws IOException {
        port = new PeerPort(new InetSocketAddress("127.0.0.1", number), null, () -> (method, request) -> {
            if (method == RpcMethod.QUICK_CALL) {
                return CompletableFuture.completedFuture(request);
            }
            CompletableFuture<byte[]> response = new CompletableFuture<>();
            asked.add(response);
            return response;
        });
    }

    @AfterEach
    void close() {
        transport.close();
        port.close();
    }

    private CompletableFuture<byte[]> call(Duration timeout) {
        return transport.call("localhost:" + number, ONE, timeout, false);
    }

    private CompletableFuture<byte[]> echo(byte[] request) {
        return transport.call("localhost:" + number, request, Await.LONG, true);
    }

    private CompletableFuture<byte[]> received() throws InterruptedException {
        return asked.poll(1, TimeUnit.MINUTES);
    }

    private static Throwable failure(CompletableFuture<?> call) {
        return assertThrows(ExecutionException.class, () -> call.get(1, TimeUnit.MINUTES))
                .getCause();
    }

    @Test
    void shouldMatchResponsesInAnyOrderAndIgnoreLateOnes() throws Exception {
        CompletableFuture<byte[]> first = call(Await.LONG);
        CompletableFuture<byte[]> firstResponse = received();
        assertInstanceOf(SocketTimeoutException.class, failure(call(Duration.ofMillis(1))));
        received().complete(ONE);
        CompletableFuture<byte[]> third = call(Await.LONG);
        received().completeExceptionally(new IOException("no"));
        assertEquals(
                "no",
                assertInstanceOf(RemoteFailureException.class, failure(third)).getMessage());
        firstResponse.complete(new byte[] {2});
        assertArrayEquals(new byte[] {2}, first.join());
    }

    @Test
    void shouldDeliverAOneWayRequestAndSendNothingBack() throws Exception {
        call(Await.LONG);
        received();
        transport.thread().execute(() -> transport.sendOneWay("localhost:" + number, RpcMethod.CALL, Payload.of(ONE)));
        assertNotNull(received());

        try (Socket caller = new Socket("127.0.0.1", number)) {
            DataOutputStream out = new DataOutputStream(caller.getOutputStream());
            out.writeLong(FrameCodec.PREFACE);
            for (int id : new int[] {Frame.ONE_WAY, 7}) {
                out.writeInt(0);
                out.writeByte(RpcMethod.QUICK_CALL.ordinal());
                out.writeInt(id);
            }
            DataInputStream in = new DataInputStream(caller.getInputStream());
            assertEquals(FrameCodec.PREFACE, in.readLong());
            int type;
            int id;
            do {
                in.readInt();
                type = in.readByte();
                id = in.readInt();
            } while (type == Frame.KEEP_ALIVE);
            assertEquals(7, id);
        }
    }

    @Test
    void shouldCarryTheLargestMessage() {
        byte[] largest = new byte[TransportLimits.MESSAGE_BYTES_MAX];
        largest[largest.length - 1] = 1;
        assertArrayEquals(largest, echo(largest).join());
    }

    @Test
    void shouldFailWhileThePeerIsDownAndThenReconnect() throws Exception {
        CompletableFuture<byte[]> inFlight = call(Await.LONG);
        received();
        port.close();
        failure(inFlight);
        failure(echo(ONE));
        listen();
        Await.until(
                "it reconnects",
                () -> echo(ONE).handle((response, failure) -> failure == null).join());
    }

    @Test
    void shouldBoundRequestsInFlightAndFailThemOnClose() {
        List<CompletableFuture<byte[]>> calls = Stream.generate(() -> call(Await.LONG))
                .limit(TransportLimits.IN_FLIGHT_MAX)
                .toList();
        assertTrue(failure(call(Await.LONG)).getMessage().contains("too many"));
        transport.close();
        calls.forEach(PeerTransportIT::failure);
        failure(echo(ONE));
    }

    @Test
    void shouldCloseASilentConnectionButNotOneThatIsWaiting() throws Exception {
        CompletableFuture<byte[]> slow = call(Await.LONG);
        CompletableFuture<byte[]> response = received();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertTrue(failure(transport.call("127.0.0.1:" + silent.getLocalPort(), ONE, Await.LONG, false))
                    .getMessage()
                    .contains("silent"));
        }
        response.complete(ONE);
        assertArrayEquals(ONE, slow.join());
    }

    @Test
    void shouldFailForAnAddressWithoutPort() {
        failure(transport.call("localhost", ONE, Await.LONG, false));
    }
}
