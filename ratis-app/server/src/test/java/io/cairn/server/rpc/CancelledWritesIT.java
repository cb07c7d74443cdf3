package io.cairn.server.rpc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.election.ElectionGrpc;
import io.cairn.api.etcd.election.LeaderKey;
import io.cairn.api.etcd.election.ResignRequest;
import io.cairn.api.etcd.lock.LockGrpc;
import io.cairn.api.etcd.lock.UnlockRequest;
import io.cairn.consensus.Requester;
import io.cairn.testkit.Await;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what the client port passes to the proposer about the caller of a write. The scripted peer never responds. */
class CancelledWritesIT {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final TestServer server = new TestServer();

    @AfterEach
    void close() {
        server.close();
    }

    private static Future<?> put(Channel channel) {
        return KVGrpc.newFutureStub(channel)
                .put(PutRequest.newBuilder().setKey(KEY).build());
    }

    private Requester nextRequester() {
        Await.passes(() -> assertFalse(server.peer.proposed.isEmpty()));
        return server.peer.requesters.get(server.peer.proposed.remove());
    }

    private static void awaitCancelled(Requester requester) {
        Await.passes(() -> assertTrue(requester.isCancelled()));
    }

    @Test
    void shouldCancelTheWritesOfAClosedConnectionOnly() {
        put(server.channel);
        Requester staying = nextRequester();
        ManagedChannel other = server.channel(1 << 20);
        put(other);
        Requester leaving = nextRequester();
        assertNotEquals(staying.client(), leaving.client());
        assertFalse(leaving.isCancelled());
        other.shutdownNow();
        awaitCancelled(leaving);
        assertFalse(staying.isCancelled());
    }

    @Test
    void shouldNotCancelWritesThatOthersWaitFor() {
        assertOutlivesItsCall(LockGrpc.newFutureStub(server.channel)
                .unlock(UnlockRequest.newBuilder().setKey(KEY).build()));
        assertOutlivesItsCall(ElectionGrpc.newFutureStub(server.channel)
                .resign(ResignRequest.newBuilder()
                        .setLeader(LeaderKey.newBuilder().setKey(KEY))
                        .build()));
        assertOutlivesItsCall(LeaseGrpc.newFutureStub(server.channel)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(1).build()));
    }

    private void assertOutlivesItsCall(Future<?> call) {
        Requester release = nextRequester();
        call.cancel(true);
        // This put uses the same connection, so its cancellation arrives after that of the first call.
        Future<?> put = put(server.channel);
        Requester later = nextRequester();
        put.cancel(true);
        awaitCancelled(later);
        assertFalse(release.isCancelled());
    }
}
