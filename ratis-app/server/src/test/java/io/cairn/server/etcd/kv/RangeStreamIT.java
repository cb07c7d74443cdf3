package io.cairn.server.etcd.kv;

import static io.cairn.server.rpc.TestServer.error;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.Role;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RangeStreamResponse;
import io.cairn.common.Bytes;
import io.cairn.server.rpc.FakePeer;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.Store;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams over a real store through the client port. */
class RangeStreamIT {
    private static final int KEYS = 500;

    @TempDir
    private Path directory;

    private final TestServer server = new TestServer();
    private final AtomicInteger views = new AtomicInteger();
    private Store store;
    private long index;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(directory, StoreOptions.DEFAULTS);
        Participant self = new Participant(FakePeer.MEMBER, "127.0.0.1:2380", true);
        store.applyConfiguration(new EntryId(1, ++index), new Configuration(List.of(self), List.of()));
        server.peer.views = () -> {
            views.incrementAndGet();
            return store.view();
        };
    }

    @AfterEach
    void close() {
        server.close();
        store.close();
    }

    @Test
    void shouldMergeToTheUnaryResponse() {
        fill(KEYS, 10);
        apply(Put.of(Bytes.utf8("k0007"), Bytes.utf8("again")));
        for (RangeRequest request : List.of(
                all().build(),
                all().setLimit(7).build(),
                all().setLimit(KEYS).build(),
                all().setLimit(KEYS - 1).build(),
                all().setLimit(KEYS + 1).build(),
                all().setKeysOnly(true).setSerializable(true).build(),
                all().setCountOnly(true).setLimit(3).build(),
                all().setRevision(100).setLimit(50).build(),
                all().setSortOrder(RangeRequest.SortOrder.ASCEND).build(),
                all().clearRangeEnd().setKey(ByteString.copyFromUtf8("k0007")).build(),
                all().clearRangeEnd().build(),
                all().setKey(ByteString.copyFromUtf8("z")).build())) {
            List<RangeResponse> chunks = chunks(request);
            RangeResponse.Builder merged = RangeResponse.newBuilder();
            chunks.forEach(merged::mergeFrom);
            assertEquals(server.kv().range(request), merged.build(), request.toString());
            for (RangeResponse chunk : chunks.subList(0, chunks.size() - 1)) {
                assertFalse(chunk.hasHeader() || chunk.getMore() || chunk.getCount() != 0, "not only in the last");
            }
        }
        assertEquals(10, chunks(all().build()).get(0).getKvsCount());
        assertEquals(20, chunks(all().build()).get(1).getKvsCount());
    }

    @Test
    void shouldBoundChunksForAnyValueSize() {
        fill(40, 400_000);
        List<RangeResponse> chunks = chunks(all().build());
        for (RangeResponse chunk : chunks) {
            assertTrue(chunk.getSerializedSize() < 2 << 20, "a chunk of " + chunk.getSerializedSize() + " bytes");
        }
        assertEquals(40, chunks.stream().mapToInt(RangeResponse::getKvsCount).sum());
    }

    @Test
    void shouldStayAtItsRevision() {
        fill(40, 100_000);
        Iterator<RangeStreamResponse> stream = server.kv().rangeStream(all().build());
        int before = stream.next().getRangeResponse().getKvsCount();
        fill(80, 10);
        int after = 0;
        RangeResponse last = RangeResponse.getDefaultInstance();
        while (stream.hasNext()) {
            last = stream.next().getRangeResponse();
            after += last.getKvsCount();
            last.getKvsList().forEach(kv -> assertEquals(100_000, kv.getValue().size()));
        }
        assertEquals(40, before + after);
        assertEquals(41, last.getHeader().getRevision());
    }

    @Test
    void shouldReadNoFurtherThanTheClientAndTerminateWhenCompacted() throws InterruptedException {
        fill(400, 100_000);
        Iterator<RangeStreamResponse> stream = server.kv().rangeStream(all().build());
        stream.next();
        int read = (int) Await.stable("the server stops reading", Duration.ofMillis(300), views::get);
        assertTrue(read < 20, read + " views for a client that took one chunk");
        server.peer.assertNoViewLeft();
        fill(1, 10);
        apply(new Compact(402));
        StatusRuntimeException compacted =
                assertThrows(StatusRuntimeException.class, () -> stream.forEachRemaining(chunk -> {}));
        assertEquals(ApiError.COMPACTED.text(), compacted.getStatus().getDescription());
    }

    @Test
    void shouldRejectUnsupportedRangeOptions() {
        String sort = "UNIMPLEMENTED RangeStream does not support custom sort orders";
        assertEquals(sort, rejection(all().setSortOrder(RangeRequest.SortOrder.DESCEND)));
        assertEquals(
                sort,
                rejection(
                        all().setSortOrder(RangeRequest.SortOrder.ASCEND).setSortTarget(RangeRequest.SortTarget.MOD)));
        String filters = "UNIMPLEMENTED RangeStream does not support revision filters";
        assertEquals(filters, rejection(all().setMinModRevision(1)));
        assertEquals(filters, rejection(all().setMaxModRevision(1)));
        assertEquals(filters, rejection(all().setMinCreateRevision(1)));
        assertEquals(filters, rejection(all().setMaxCreateRevision(1)));
        assertEquals(TestServer.wire(ApiError.EMPTY_KEY), rejection(all().clearKey()));
        assertEquals(TestServer.wire(ApiError.INVALID_SORT_OPTION), rejection(all().setSortOrderValue(9)));
        assertEquals(TestServer.wire(ApiError.FUTURE_REVISION), rejection(all().setRevision(99)));
        server.peer.role = Role.LISTENER;
        assertEquals(TestServer.wire(ApiError.LEARNER), rejection(all().setSerializable(true)));
    }

    /** As in etcd, no sort order means key order, regardless of the sort target. */
    @Test
    void shouldStreamInKeyOrderByDefault() {
        fill(3, 1);
        fill(1, 1);
        for (RangeRequest.SortTarget target :
                List.of(RangeRequest.SortTarget.KEY, RangeRequest.SortTarget.MOD, RangeRequest.SortTarget.VALUE)) {
            List<String> keys = chunks(all().setSortTarget(target).build()).stream()
                    .flatMap(chunk -> chunk.getKvsList().stream())
                    .map(kv -> kv.getKey().toStringUtf8())
                    .toList();
            assertEquals(List.of("k0000", "k0001", "k0002"), keys, target.name());
        }
    }

    private String rejection(RangeRequest.Builder request) {
        return error(() -> server.kv().rangeStream(request.build()).next());
    }

    private List<RangeResponse> chunks(RangeRequest request) {
        List<RangeResponse> chunks = new ArrayList<>();
        server.kv().rangeStream(request).forEachRemaining(chunk -> chunks.add(chunk.getRangeResponse()));
        return chunks;
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l"));
    }

    private void fill(int keys, int bytes) {
        for (int i = 0; i < keys; i++) {
            apply(Put.of(Bytes.utf8(String.format("k%04d", i)), Bytes.utf8("v".repeat(bytes))));
        }
    }

    private void apply(Command command) {
        store.apply(new EntryId(1, ++index), new Batch(FakePeer.MEMBER, 1, 7, index, List.of(Envelope.of(command))));
    }
}
