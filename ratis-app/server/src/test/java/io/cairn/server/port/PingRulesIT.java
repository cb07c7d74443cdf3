package io.cairn.server.port;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.server.rpc.TestServer;
import io.cairn.server.rpc.WatchClient;
import io.cairn.testkit.Await;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** etcd's keepalive policy: a ping every 5 s is allowed while a call is open; more frequent pings are not. */
@Tag("slow")
class PingRulesIT {
    private static final String WATCH = "etcdserverpb.Watch/Watch";

    /** gRPC tolerates two pings, and possibly also the first on a connection. */
    private static final int TOO_MANY = 5;

    private final TestServer server = new TestServer();

    @AfterEach
    void stop() {
        server.close();
    }

    /**
     * Under gRPC's default of five minutes between pings, the third ping would close the first connection. The second
     * connection has no call and is closed for the same number of pings. Both run concurrently because the test mostly
     * waits.
     */
    @Test
    void shouldAllowPingsEveryFiveSecondsOnlyDuringACall() throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress(server.address())
                .usePlaintext()
                .keepAliveTime(10, TimeUnit.SECONDS)
                .build();
        try (WatchClient watch = WatchClient.of(channel);
                PingingConnection connection = new PingingConnection(server.address());
                PingingConnection idle = new PingingConnection(server.address())) {
            watch.create(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
                    .next();
            connection.call(WATCH);
            for (int i = 0; i < TOO_MANY; i++) {
                Await.pause(Duration.ofMillis(5100));
                connection.ping();
                assertTrue(connection.acks.tryAcquire(60, TimeUnit.SECONDS), "ping " + i);
                tryToPing(idle);
            }
            assertFalse(connection.goAway.isDone(), () -> "sent away for " + connection.goAway.join());
            assertFalse(watch.end.isDone(), () -> "the watch ended with " + watch.end.join());
            assertSentAway(idle);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void shouldSendGoAwayWhenPingsAreTooFrequent() throws Exception {
        try (PingingConnection connection = new PingingConnection(server.address())) {
            connection.call(WATCH);
            for (int i = 0; i < TOO_MANY; i++) {
                Await.pause(Duration.ofMillis(100));
                tryToPing(connection);
            }
            assertSentAway(connection);
        }
    }

    private static void tryToPing(PingingConnection connection) {
        if (!connection.goAway.isDone()) {
            try {
                connection.ping();
            } catch (IOException closed) {
                return;
            }
        }
    }

    private static void assertSentAway(PingingConnection connection) throws Exception {
        // A ping on the closed connection resets it, and the reset may overtake the GOAWAY reason.
        String reason = connection.goAway.get(60, TimeUnit.SECONDS);
        assertTrue(List.of("too_many_pings", PingingConnection.CLOSED).contains(reason), reason);
    }
}
