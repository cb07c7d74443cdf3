package io.cairn.server.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.consensus.TooStaleException;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MaxStalenessIT {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final RangeRequest SERIALIZABLE =
            RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();

    private final TestServer server = new TestServer();
    private final FakePeer peer = server.peer;

    @AfterEach
    void stop() {
        server.close();
    }

    private KVGrpc.KVBlockingStub kv(String bound) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("cairn-max-staleness-ms", Metadata.ASCII_STRING_MARSHALLER), bound);
        return server.kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static String rejection(Executable call) {
        return assertThrows(StatusRuntimeException.class, call).getStatus().toString();
    }

    @Test
    void shouldBoundSerializableReads() {
        kv("1500").range(SERIALIZABLE);
        assertEquals(Map.of("fresh 1500", 1), peer.barriers);
        kv("0").range(SERIALIZABLE.toBuilder().setRangeEnd(KEY.concat(KEY)).build());
        assertEquals(Map.of("fresh 1500", 1, "fresh 0", 1), peer.barriers);
    }

    @Test
    void shouldNotAffectLinearizableReads() {
        kv("1500").range(SERIALIZABLE.toBuilder().clearSerializable().build());
        assertEquals(Map.of("linearizable", 1), peer.barriers);
        server.kv().range(SERIALIZABLE);
        assertEquals(Map.of("linearizable", 1, "local", 1), peer.barriers, "the bound is one call's");
    }

    @Test
    void shouldReturnTheReasonWhenTooStale() {
        peer.barrier =
                CompletableFuture.failedFuture(new TooStaleException(Duration.ofMillis(2100), Duration.ofMillis(1500)));
        assertEquals(
                "Status{code=UNAVAILABLE, description=cairn: this peer was up to date 2100 ms ago, but the read allows"
                        + " 1500 ms; use another peer, or raise the staleness bound, cause=null}",
                rejection(() -> kv("1500").range(SERIALIZABLE)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "2s", "1.5", "1234567890123"})
    void shouldAcceptOnlyMilliseconds(String bound) {
        assertEquals(
                "Status{code=INVALID_ARGUMENT, description=cairn: cairn-max-staleness-ms must be a number of"
                        + " milliseconds, cause=null}",
                rejection(() -> kv(bound).range(SERIALIZABLE)));
    }

    @Test
    void shouldRejectTheBoundOnOtherMethods() {
        assertEquals(
                "Status{code=INVALID_ARGUMENT, description=cairn: cairn-max-staleness-ms is only for Range and Txn,"
                        + " for Query, and for Read and Follow, cause=null}",
                rejection(
                        () -> kv("1500").put(PutRequest.newBuilder().setKey(KEY).build())));
    }
}
