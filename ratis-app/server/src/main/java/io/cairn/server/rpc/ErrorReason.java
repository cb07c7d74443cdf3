package io.cairn.server.rpc;

import io.cairn.api.log.ErrorDetails;
import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.Optional;

/**
 * The reasons of Cairn's own errors that clients act on. A reason is sent as a trailer or a field, next to the error's
 * message. Clients before version 1.2 parse the messages instead, so their beginnings are stable too.
 */
public enum ErrorReason {
    WRONG_POSITION(Code.FAILED_PRECONDITION, "cairn: wrong position; "),
    TRIMMED(Code.OUT_OF_RANGE, "cairn: trimmed; "),
    DELETED(Code.OUT_OF_RANGE, "cairn: deleted; "),
    OTHER_HISTORY(Code.OUT_OF_RANGE, "cairn: other history; "),
    FENCED(Code.FAILED_PRECONDITION, "cairn: fenced; "),
    REJECTED(Code.FAILED_PRECONDITION, "cairn: rejected: "),
    MACHINE_FAILED(Code.UNKNOWN, "cairn: the state machine failed: "),
    SESSION_EXPIRED(Code.ABORTED, "cairn: the session has expired"),
    ALREADY_APPLIED(Code.ALREADY_EXISTS, "cairn: the write was applied, but its answer was lost"),
    ENTRY_TOO_LARGE(
            Code.INVALID_ARGUMENT,
            "etcdserver: request deletes or returns too much for one revision; split it, or raise --memory-limit on all peers");

    private static final Metadata.Key<String> REASON =
            Metadata.Key.of("cairn-reason", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> POSITION =
            Metadata.Key.of("cairn-position", Metadata.ASCII_STRING_MARSHALLER);

    private final Code code;
    private final String beginning;

    ErrorReason(Code code, String beginning) {
        this.code = code;
        this.beginning = beginning;
    }

    /** Returns the error, whose message consists of the stable beginning and this text. */
    public StatusRuntimeException exception(String text) {
        Metadata trailers = new Metadata();
        trailers.put(REASON, name());
        return code.toStatus().withDescription(beginning + text).asRuntimeException(trailers);
    }

    /** Returns the error with a position or a sequence number, which also ends the message. */
    StatusRuntimeException exception(String text, long position) {
        StatusRuntimeException error = exception(text + position);
        Objects.requireNonNull(error.getTrailers()).put(POSITION, Long.toString(position));
        return error;
    }

    /** Returns the reason and the position of an error, for a response that carries the error in its fields. */
    public static ErrorDetails details(StatusRuntimeException error) {
        Metadata trailers = Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new);
        ErrorDetails.Builder details = ErrorDetails.newBuilder();
        Optional.ofNullable(trailers.get(REASON)).ifPresent(details::setReason);
        Optional.ofNullable(trailers.get(POSITION)).map(Long::parseLong).ifPresent(details::setPosition);
        return details.build();
    }
}
