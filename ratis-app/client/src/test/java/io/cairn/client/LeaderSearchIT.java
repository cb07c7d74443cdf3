package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.StatusResponse;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.session.OpenSessionRequest;
import io.cairn.api.session.OpenSessionResponse;
import io.cairn.api.session.SessionGrpc;
import io.cairn.testkit.Await;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peers 1 to 3 are scripted. A client first connects to a random one. */
class LeaderSearchIT {
    private final AtomicLong lastWritten = new AtomicLong();
    private final AtomicInteger statuses = new AtomicInteger();
    private final List<FakeServer> servers = new ArrayList<>();

    /** The leader that each peer reports. A peer that is not in the map never responds to status requests. */
    private final Map<Long, Long> leaders = new ConcurrentHashMap<>();

    private CairnClient client;

    private final class Peer implements SessionGrpc.AsyncService, LogGrpc.AsyncService, MaintenanceGrpc.AsyncService {
        private final long id;

        Peer(long id) {
            this.id = id;
        }

        @Override
        public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> call) {
            respond(call, OpenSessionResponse.newBuilder().setSession("s").build());
        }

        @Override
        public StreamObserver<AppendRequest> appendStream(StreamObserver<AppendResponse> call) {
            return new StreamObserver<>() {
                @Override
                public void onNext(AppendRequest request) {
                    lastWritten.set(id);
                    call.onNext(AppendResponse.getDefaultInstance());
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {
                    call.onCompleted();
                }
            };
        }

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> call) {
            statuses.incrementAndGet();
            if (leaders.containsKey(id)) {
                respond(
                        call,
                        StatusResponse.newBuilder()
                                .setHeader(ResponseHeader.newBuilder().setMemberId(id))
                                .setLeader(leaders.get(id))
                                .build());
            }
        }

        private static <R> void respond(StreamObserver<R> call, R response) {
            call.onNext(response);
            call.onCompleted();
        }
    }

    @BeforeEach
    void start() throws IOException {
        for (long id = 1; id <= 3; id++) {
            Peer peer = new Peer(id);
            servers.add(FakeServer.responding(
                    () -> SessionGrpc.bindService(peer),
                    () -> LogGrpc.bindService(peer),
                    () -> MaintenanceGrpc.bindService(peer)));
        }
        client = CairnClient.builder(servers.stream().map(FakeServer::endpoint).toList())
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG)
                .build();
    }

    @AfterEach
    void stop() {
        client.close();
        servers.forEach(FakeServer::close);
    }

    /** Appends a record and returns the peer that received it. */
    private long append() {
        client.log("l").append("x");
        return lastWritten.get();
    }

    @Test
    void shouldMoveToTheLeaderPastAPeerThatHangs() {
        long first = append();
        long leader = (first + 1) % 3 + 1;
        leaders.putAll(Map.of(first, leader, leader, leader));

        Await.until("it appends at the leader", () -> append() == leader);
    }

    @Test
    void shouldStayIfOnlyAnotherPeerTakesItselfForTheLeader() {
        long first = append();
        long leader = first % 3 + 1;
        long deposed = leader % 3 + 1;
        leaders.putAll(Map.of(first, leader, deposed, deposed));

        Await.until("all are asked", () -> append() == first && statuses.get() >= 3);

        IntStream.range(0, 100).forEach(i -> assertEquals(first, append()));
    }

    @Test
    void shouldQueryNoPeerAfterAFewAppends() {
        IntStream.range(0, 20).forEach(i -> append());

        assertEquals(0, statuses.get());
    }
}
