package io.cairn.server.rpc;

import io.cairn.store.command.RequestId;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a call's session and sequence number; see {@code session.proto}. */
public final class RequestIds implements ServerInterceptor {
    private static final String NAME = "cairn-request-id";
    private static final Metadata.Key<String> HEADER = Metadata.Key.of(NAME, Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<String> OF_CALL = Context.keyWithDefault(NAME, "");
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,9})-([0-9a-f]{1,16})/([0-9]{1,18})(\\+)?");

    /** Returns the session id as the client sees it. */
    public static String session(long slot, long nonce) {
        return slot + "-" + Long.toHexString(nonce);
    }

    /** Returns whether the call being handled on this thread has a request id, well-formed or not. */
    public static boolean isPresent() {
        return !OF_CALL.get().isEmpty();
    }

    /**
     * Returns the request id of the call being handled on this thread. Throws the client-facing error if there is none.
     */
    public static RequestId ofCall() {
        Matcher id = FORMAT.matcher(OF_CALL.get());
        if (!id.matches()) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("cairn: " + NAME + " must be SESSION/SEQUENCE")
                    .asRuntimeException();
        }
        return new RequestId(
                Long.parseLong(id.group(1)),
                HexFormat.fromHexDigitsToLong(id.group(2)),
                Long.parseLong(id.group(3)),
                id.group(4) != null);
    }

    /** Returns whether the headers have a request id, well-formed or not. */
    public static boolean isIn(Metadata headers) {
        return !Objects.requireNonNullElse(headers.get(HEADER), "").isEmpty();
    }

    /**
     * Returns the headers for a later write of the same session. A malformed request ID stays as it is, so that the write
     * is rejected for it.
     *
     * @param writes how many writes precede that write
     * @param pipelined see {@link RequestId#pipelined}, which a plus sign after the sequence number marks
     */
    public static Metadata after(Metadata first, long writes, boolean pipelined) {
        Metadata headers = new Metadata();
        headers.merge(first);
        Matcher id = FORMAT.matcher(Objects.requireNonNullElse(first.get(HEADER), ""));
        if (id.matches()) {
            headers.discardAll(HEADER);
            headers.put(
                    HEADER,
                    id.group(1) + "-" + id.group(2) + "/" + (Long.parseLong(id.group(3)) + writes)
                            + (pipelined ? "+" : ""));
        }
        return headers;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return Contexts.interceptCall(Context.current().withValue(OF_CALL, headers.get(HEADER)), call, headers, next);
    }
}
