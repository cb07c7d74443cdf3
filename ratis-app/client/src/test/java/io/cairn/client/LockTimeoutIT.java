package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrantResponse;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.concurrency.Locks;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the timeout of a lock against a peer that accepts writes but cannot commit them. */
class LockTimeoutIT {
    private static final class TimingOut extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> response) {
            response.onError(Status.UNAVAILABLE
                    .withDescription("etcdserver: request timed out")
                    .asRuntimeException());
        }
    }

    @Test
    @Timeout(60)
    void shouldGiveUpIfTheOutcomeOfEveryGrantIsUnknown() throws IOException {
        try (FakeServer peer = FakeServer.responding(new TimingOut());
                CairnClient client = CairnClient.builder(List.of(peer.endpoint()))
                        .requestTimeout(Duration.ofSeconds(60))
                        .build()) {
            Locks locks = Locks.of(client);
            CairnException failure = assertThrows(CairnException.class, () -> locks.tryAcquire("door", Duration.ZERO));
            assertEquals(Kind.TIMEOUT, failure.kind());
        }
    }
}
