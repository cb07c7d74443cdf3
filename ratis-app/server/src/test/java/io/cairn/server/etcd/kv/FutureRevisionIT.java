package io.cairn.server.etcd.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.common.Bytes;
import io.cairn.consensus.TooStaleException;
import io.cairn.server.rpc.FakePeer;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.Store;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests local reads at a revision that the peer has not applied yet. */
class FutureRevisionIT {
    private static final long NEXT = 2;

    @TempDir
    private Path directory;

    private final TestServer server = new TestServer();
    private final FakePeer peer = server.peer;
    private Store store;

    private enum Read {
        RANGE((server, range) -> server.kv().range(range)),
        STREAM((server, range) -> server.kv().rangeStream(range).next()),
        COUNT_STREAM((server, range) -> server.kv()
                .rangeStream(range.toBuilder().setCountOnly(true).build())
                .next()),
        TXN((server, range) -> server.kv()
                .txn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestRange(range.toBuilder().setRevision(0)))
                        .addSuccess(RequestOp.newBuilder().setRequestRange(range))
                        .build())),
        HASH((server, range) -> server.maintenance()
                .hashKV(HashKVRequest.newBuilder()
                        .setRevision(range.getRevision())
                        .build()));

        private final BiConsumer<TestServer, RangeRequest> call;

        Read(BiConsumer<TestServer, RangeRequest> call) {
            this.call = call;
        }
    }

    @BeforeEach
    void open() throws IOException {
        store = Store.open(directory, StoreOptions.DEFAULTS);
        Participant self = new Participant(FakePeer.MEMBER, "127.0.0.1:2380", true);
        store.applyConfiguration(new EntryId(1, 1), new Configuration(List.of(self), List.of()));
        peer.views = store::view;
    }

    @AfterEach
    void close() {
        server.close();
        store.close();
    }

    private void read(Read read, long revision) {
        read.call.accept(
                server,
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRevision(revision)
                        .setSerializable(true)
                        .build());
    }

    private boolean askedLeader() {
        return peer.barriers.containsKey("fresh 0");
    }

    @ParameterizedTest
    @EnumSource
    void shouldWaitForACommittedRevision(Read read) throws ExecutionException {
        peer.barrier = new CompletableFuture<>();
        CompletableFuture<Void> response = CompletableFuture.runAsync(() -> read(read, NEXT));
        Await.until("the peer asks the leader", () -> askedLeader() || response.isDone());

        store.apply(
                new EntryId(1, 2),
                new Batch(FakePeer.MEMBER, 1, 1, 2, List.of(Envelope.of(Put.of(Bytes.utf8("k"), Bytes.EMPTY)))));
        peer.barrier.complete(null);
        Await.result(response);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectARevisionThatIsNotCommitted(Read read) {
        assertEquals(TestServer.wire(ApiError.FUTURE_REVISION), TestServer.error(() -> read(read, NEXT)));
    }

    @ParameterizedTest
    @EnumSource
    void shouldServeOnlyAppliedRevisionsWithoutAQuorum(Read read) {
        peer.barrier = CompletableFuture.failedFuture(new TooStaleException(null, Duration.ZERO));

        read(read, NEXT - 1);
        assertEquals(
                "UNAVAILABLE cairn: this peer has not applied revision 2 and cannot confirm that it exists; try"
                        + " another peer",
                TestServer.error(() -> read(read, NEXT)));
    }
}
