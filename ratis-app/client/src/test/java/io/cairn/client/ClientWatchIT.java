package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Watches.WatchEvents;
import io.cairn.client.Watches.WatchListener;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Uses real gRPC, against a server scripted by the test. */
class ClientWatchIT {
    private static final long TIMEOUT_SECONDS = 60;

    private final BlockingQueue<StreamObserver<WatchResponse>> streams = new LinkedBlockingQueue<>();
    private final BlockingQueue<Long> starts = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private final CompletableFuture<CairnException> ended = new CompletableFuture<>();

    /** Reports every new watch to the test. */
    private final class Watched extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    starts.add(request.getCreateRequest().getStartRevision());
                    streams.add(responses);
                }

                @Override
                public void onError(Throwable gone) {
                    told.add("gone");
                }

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }

    private final class Listener implements WatchListener {
        @Override
        public void events(WatchEvents events) {
            events.events()
                    .forEach(e ->
                            told.add((e.deleted() ? "-" : "+") + e.kv().key().text() + "@" + e.kv().modRevision()));
        }

        @Override
        public void ended(CairnException why) {
            ended.complete(why);
        }
    }

    private static WatchResponse.Builder at(long revision) {
        return WatchResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(revision));
    }

    private static Event event(String key, long revision, Event.EventType type) {
        return Event.newBuilder()
                .setType(type)
                .setKv(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setModRevision(revision))
                .build();
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertTrue(next != null, "nothing came");
        return next;
    }

    private static CairnClient client(FakeServer... peers) {
        return CairnClient.builder(
                        Arrays.stream(peers).map(FakeServer::endpoint).toList())
                .build();
    }

    @Test
    void shouldResumeOnAnotherEndpointAtTheSameRevision() throws Exception {
        try (FakeServer one = FakeServer.responding(new Watched());
                FakeServer two = FakeServer.responding(new Watched());
                CairnClient client = client(one, two)) {
            Watch watch = client.watches().start(KeyRange.prefix(""), WatchOptions.DEFAULTS, new Listener());
            assertEquals(0, next(starts), "from now on");
            StreamObserver<WatchResponse> stream = next(streams);
            stream.onNext(at(7).setCreated(true).build());
            stream.onError(Status.UNAVAILABLE.asRuntimeException());
            assertEquals(8, next(starts), "nothing between is missed");
            stream = next(streams);
            stream.onNext(at(8).setCreated(true).build());
            stream.onNext(at(12).addEvents(event("a", 9, Event.EventType.PUT))
                    .addEvents(event("a", 10, Event.EventType.DELETE))
                    .build());
            assertEquals("+a@9", next(told));
            assertEquals("-a@10", next(told));
            stream.onError(Status.UNAVAILABLE.asRuntimeException());
            assertEquals(11, next(starts), "nothing is told twice");
            stream = next(streams);
            stream.onNext(at(12).setCreated(true).build());
            stream.onNext(at(20).build());
            stream.onError(Status.FAILED_PRECONDITION
                    .withDescription("etcdserver: rpc not supported for learner")
                    .asRuntimeException());

            assertEquals(21, next(starts), "progress counts");
            next(streams);
            watch.close();
            assertEquals("gone", next(told));
            assertFalse(ended.isDone(), "it was closed");
        }
    }

    /** A put acts as a barrier. It shares the watch's connection, so its response arrives after all earlier events. */
    @Test
    void shouldRequestNoMoreThanItsReaderConsumes() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Watched());
                CairnClient client = client(peer)) {
            Watch watch = client.watches().pulled(KeyRange.all(), WatchOptions.DEFAULTS, new Listener());
            watch.open();
            StreamObserver<WatchResponse> stream = next(streams);
            stream.onNext(at(7).setCreated(true).build());
            for (long revision = 8; revision <= 10; revision++) {
                stream.onNext(at(revision)
                        .addEvents(event("a", revision, Event.EventType.PUT))
                        .build());
            }
            for (long revision = 8; revision <= 10; revision++) {
                assertEquals("+a@" + revision, next(told));
                client.kv().put("b", "1");
                assertEquals(0, told.size(), "it was not asked for");
                watch.requestNext();
            }
            watch.close();
        }
    }

    @Test
    void shouldReadWhatChangedUntilTheClusterCancelsIt() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Watched());
                CairnClient client = client(peer);
                ChangeStream changes = client.watches().tail(KeyRange.all(), WatchOptions.DEFAULTS.fromRevision(3))) {
            assertEquals(3, next(starts));
            StreamObserver<WatchResponse> stream = next(streams);
            stream.onNext(at(9).addEvents(event("a", 4, Event.EventType.PUT)).build());
            assertEquals(5, changes.next().nextRevision());
            assertEquals(Optional.empty(), changes.poll(Duration.ofMillis(1)));
            stream.onError(Status.UNAVAILABLE.asRuntimeException());
            assertEquals(5, next(starts), "behind what was read");
            next(streams).onNext(at(0).setCanceled(true).setCompactRevision(8).build());
            for (int i = 0; i < 2; i++) {
                CairnException gone = assertThrows(CairnException.class, changes::next);
                assertEquals(Kind.COMPACTED, gone.kind());
            }
        }
    }

    @Test
    void shouldWakeItsReaderWhenItIsClosed() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Watched());
                CairnClient client = client(peer)) {
            ChangeStream changes = client.watches().tail(KeyRange.all(), WatchOptions.DEFAULTS);
            CompletableFuture<Class<?>> read = CompletableFuture.supplyAsync(
                    () -> assertThrows(Exception.class, changes::next).getClass());
            next(streams);
            changes.close();
            assertEquals(IllegalStateException.class, read.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        }
    }

    @Test
    void shouldCloseWithItsClient() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Watched())) {
            CairnClient client = client(peer);
            client.watches().start(KeyRange.key("a"), WatchOptions.DEFAULTS, new Listener());
            next(streams);
            client.close();
            assertEquals(
                    Kind.CANCELLED, ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).kind());
        }
    }

    @Test
    void shouldTerminateWhenItsRevisionIsCompacted() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Watched());
                CairnClient client = client(peer)) {
            client.watches()
                    .start(
                            KeyRange.key("a"),
                            WatchOptions.DEFAULTS.fromRevision(3).withPrevKv(),
                            new Listener());
            assertEquals(3, next(starts));
            next(streams).onNext(at(0).setCanceled(true).setCompactRevision(5).build());
            CairnException why = ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            assertEquals(Kind.COMPACTED, why.kind());
        }
    }

    @Test
    void shouldTerminateWhenItMayNotWatch() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Watched());
                CairnClient client = client(peer)) {
            client.watches().start(KeyRange.key("a"), WatchOptions.DEFAULTS, new Listener());
            next(streams)
                    .onError(Status.PERMISSION_DENIED
                            .withDescription("etcdserver: permission denied")
                            .asRuntimeException());
            assertEquals(
                    Kind.PERMISSION_DENIED,
                    ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).kind());
        }
    }

    @Test
    void shouldReportAMissingPermission() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Watched());
                CairnClient client = client(peer);
                ChangeStream changes = client.watches().tail(KeyRange.all(), WatchOptions.DEFAULTS.fromRevision(3))) {
            String reason = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
            next(streams)
                    .onNext(at(7).setCreated(true)
                            .setCanceled(true)
                            .setCancelReason(reason)
                            .build());
            assertEquals(
                    Kind.PERMISSION_DENIED,
                    assertThrows(CairnException.class, changes::next).kind());
        }
    }
}
