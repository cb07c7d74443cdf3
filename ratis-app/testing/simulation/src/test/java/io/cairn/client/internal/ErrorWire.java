package io.cairn.client.internal;

import io.cairn.client.CairnException;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.util.Objects;

/** The client's own conversion of a peer's error. */
public final class ErrorWire {
    private ErrorWire() {}

    public static CairnException of(StatusRuntimeException error) {
        Metadata trailers = Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new);
        return Errors.of(Errors.refined(error.getStatus(), trailers), true, true, "the simulated peer");
    }
}
