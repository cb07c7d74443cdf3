package io.cairn.chaos.load;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cairn.chaos.history.Invocation.Completion;
import io.grpc.Status;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

class FailureClassifierTest {
    private static Completion of(Status status) {
        return FailureClassifier.of(status.asRuntimeException());
    }

    @Test
    void shouldClassifyAServerRejectionAsRejected() {
        assertInstanceOf(
                Completion.Refused.class,
                of(Status.NOT_FOUND.withDescription("etcdserver: requested lease not found")));
        assertInstanceOf(
                Completion.Refused.class,
                of(Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests")));
    }

    @Test
    void shouldClassifyAnUnsentRequestAsRejected() {
        assertInstanceOf(
                Completion.Refused.class,
                of(Status.UNAVAILABLE.withCause(new RuntimeException(new ConnectException("refused")))));
    }

    @Test
    void shouldClassifyADeadlineOrABrokenConnectionAsUnknown() {
        assertInstanceOf(Completion.Unknown.class, of(Status.DEADLINE_EXCEEDED));
        assertInstanceOf(
                Completion.Unknown.class, of(Status.UNAVAILABLE.withDescription("etcdserver: request timed out")));
        assertInstanceOf(
                Completion.Unknown.class, of(Status.UNAVAILABLE.withDescription("Network closed for unknown reason")));
    }

    @Test
    void shouldClassifyATransportRejectionAsUnknown() {
        assertInstanceOf(
                Completion.Unknown.class,
                of(Status.RESOURCE_EXHAUSTED.withDescription("gRPC message exceeds maximum size")));
    }
}
