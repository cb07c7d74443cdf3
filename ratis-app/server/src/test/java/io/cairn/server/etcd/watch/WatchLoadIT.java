package io.cairn.server.etcd.watch;

import static io.cairn.server.etcd.watch.LiveStore.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.common.Bytes;
import io.cairn.server.rpc.TestServer;
import io.cairn.server.rpc.WatchClient;
import io.cairn.store.keys.Put;
import io.cairn.testkit.Await;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many watches, and some that are never read. */
@Tag("slow")
class WatchLoadIT {
    private static final int STREAMS = 10;
    private static final int WATCHES = 10_000;
    private static final Duration QUIET = Duration.ofSeconds(2);

    @TempDir
    Path directory;

    private final TestServer server = new TestServer();
    private LiveStore live;

    @BeforeEach
    void open() throws Exception {
        live = new LiveStore(directory.resolve("store"));
        live.store.listen(server.pump);
        server.peer.views = live::view;
    }

    @AfterEach
    void close() {
        server.close();
        live.close();
        assertEquals(List.of(), List.copyOf(server.stops));
    }

    private static WatchCreateRequest.Builder key(String key) {
        return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    private static WatchCreateRequest.Builder prefix(String prefix) {
        return key(prefix).setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
    }

    /** Nine in ten watch a single key; the rest watch the common prefix. */
    @Test
    void shouldServeTenThousandWatchesOnTenStreams() {
        List<WatchClient> streams = new ArrayList<>();
        long begin = System.nanoTime();
        for (int s = 0; s < STREAMS; s++) {
            WatchClient stream = WatchClient.of(server.channel);
            for (int i = s; i < WATCHES; i += STREAMS) {
                stream.create(s == 0 ? prefix("k") : key("k" + i));
            }
            streams.add(stream);
        }
        streams.forEach(stream -> {
            for (int i = 0; i < WATCHES / STREAMS; i++) {
                assertTrue(stream.next().getCreated());
            }
        });
        assertEquals(WATCHES, server.pump.watches());
        int writes = 60;
        for (int i = 0; i < writes; i++) {
            live.apply(put("k" + (11 + 10 * i), "v"));
        }
        for (int i = 0; i < writes; i++) {
            WatchResponse own = streams.get(1).next();
            assertEquals("k" + (11 + 10 * i), own.getEvents(0).getKv().getKey().toStringUtf8());
        }
        // Watches that briefly fall behind get several revisions in one response.
        int received = streams.get(0).nextEvents(writes * WATCHES / STREAMS).size();
        assertEquals(writes * WATCHES / STREAMS, received);
        assertEquals(0, streams.get(2).responses.size());
        Duration took = Duration.ofNanos(System.nanoTime() - begin);
        System.out.println(WATCHES + " watches made and " + received + " events delivered in " + took);
    }

    /** The total written is many times the test's heap; only one client reads. */
    @Test
    void shouldUseLittleMemoryForStalledWatches() throws InterruptedException {
        int unread = 20;
        int writes = 1500;
        List<WatchClient> lazy = new ArrayList<>();
        for (int i = 0; i < unread; i++) {
            WatchClient client = new WatchClient(server.channel, new Metadata(), 1);
            client.create(prefix("k").setPrevKv(true));
            assertTrue(client.next().getCreated());
            lazy.add(client);
        }
        WatchClient reader = WatchClient.of(server.channel);
        reader.create(prefix("k")).next();
        Bytes value = Bytes.unsafeWrap(new byte[64 << 10]);
        long before = used();
        for (int i = 0; i < writes; i++) {
            live.apply(Put.of(Bytes.utf8("k" + i % 10), value));
            if (i % 100 == 99) {
                assertEquals(100, reader.nextEvents(100).size(), "who reads is not held up");
            }
        }
        long grown = used() - before;
        System.out.println("the heap grew by " + grown + " bytes");
        assertTrue(grown < 64 << 20, () -> "it grew by " + grown);
        awaitSlow(unread);

        WatchClient late = lazy.get(3);
        late.read(Integer.MAX_VALUE);
        long expected = 2;
        for (Event event : late.nextEvents(writes)) {
            assertEquals(expected++, event.getKv().getModRevision(), "nothing is lost, nothing comes twice");
        }
    }

    private void awaitSlow(int count) {
        Await.passes(() -> assertEquals(count, server.pump.slowWatches()));
    }

    private static long used() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    /**
     * The server stops reading the requests of a client that does not read responses. The client's flow-control window
     * and the server's buffer together hold about a thousand responses.
     */
    @Test
    void shouldStopReadingRequestsOfAStalledClient() throws Exception {
        ManagedChannel narrow = server.channel(8 << 10);
        WatchClient storm = new WatchClient(narrow, new Metadata(), 0);
        int requests = 5_000;
        for (int i = 0; i < requests; i++) {
            storm.create(key("k" + i));
        }
        int created = settled();
        assertTrue(created > 0 && created < requests / 2, () -> "it took " + created);
        WatchClient other = WatchClient.of(server.channel);
        assertTrue(other.create(key("a")).next().getCreated(), "others are served");
        storm.read(Integer.MAX_VALUE);
        for (int i = 0; i < requests; i++) {
            assertTrue(storm.next().getCreated());
        }
        narrow.shutdownNow();
    }

    /**
     * Returns the number of watches once it has not grown for {@link #QUIET}. A shorter pause may only mean that the
     * host has stalled.
     */
    private int settled() {
        Await.until("a watch is created", () -> server.pump.watches() > 0);
        return (int) Await.stable("no more watches are created", QUIET, server.pump::watches);
    }
}
