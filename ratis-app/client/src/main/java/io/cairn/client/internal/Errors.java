package io.cairn.client.internal;

import static java.util.Map.entry;

import io.cairn.api.log.ErrorDetails;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maps failed calls to {@link CairnException}. The reason that the server sends determines the kind. Without one, a well-known message does, and otherwise the status code.
 */
public final class Errors {
    private static final String SESSION_EXPIRED_TEXT = "cairn: the session has expired";
    private static final String REJECTED_PREFIX = "cairn: rejected: ";
    private static final String MACHINE_FAILED_PREFIX = "cairn: the state machine failed: ";
    private static final String APPLIED_TEXT = "cairn: the write was applied, but its answer was lost";

    /** Maps error messages to kinds, for errors whose status code is ambiguous or sometimes wrong. */
    private static final Map<String, Kind> BY_TEXT = Map.ofEntries(
            entry("etcdserver: mvcc: required revision has been compacted", Kind.COMPACTED),
            entry("etcdserver: mvcc: required revision is a future revision", Kind.FUTURE_REVISION),
            entry("etcdserver: mvcc: database space exceeded", Kind.NO_SPACE),
            entry("etcdserver: too many requests", Kind.OVERLOADED),
            entry("etcdserver: no leader", Kind.NO_LEADER),
            entry("etcdserver: leader changed", Kind.NO_LEADER),
            entry("etcdserver: not leader", Kind.FAILED_PRECONDITION),
            entry("etcdserver: unhealthy cluster", Kind.FAILED_PRECONDITION),
            entry("etcdserver: re-configuration failed due to not enough started members", Kind.FAILED_PRECONDITION),
            entry("etcdserver: request timed out", Kind.TIMEOUT),
            entry("etcdserver: request timed out, possibly due to previous leader failure", Kind.TIMEOUT),
            entry("etcdserver: request timed out, possibly due to connection lost", Kind.TIMEOUT),
            entry("etcdserver: request timed out, waiting for the applied index took too long", Kind.TIMEOUT),
            entry("etcdserver: request is too large", Kind.TOO_LARGE),
            entry(
                    "etcdserver: request deletes or returns too much for one revision; split it, or raise"
                            + " --memory-limit on all peers",
                    Kind.TOO_LARGE),
            entry(SESSION_EXPIRED_TEXT, Kind.RESPONSE_LOST),
            entry("etcdserver: corrupt cluster", Kind.CORRUPT),
            entry("etcdserver: permission denied", Kind.PERMISSION_DENIED),
            // grpc-java can report a broken connection this way, with code UNKNOWN.
            entry("channel closed", Kind.UNAVAILABLE),
            // This error has the code CANCELLED although the server closed the call, for example during shutdown.
            entry("RST_STREAM closed stream. HTTP/2 error code: CANCEL", Kind.UNAVAILABLE));

    /** Maps the errors of {@code log.proto} to kinds. The key is the part of the message before the semicolon. */
    private static final Map<String, Kind> BY_BEGINNING = Map.of(
            "cairn: wrong position", Kind.WRONG_POSITION,
            "cairn: trimmed", Kind.TRIMMED,
            "cairn: deleted", Kind.DELETED,
            "cairn: other history", Kind.OTHER_HISTORY,
            "cairn: fenced", Kind.FENCED);

    /** Maps the reasons of errors to kinds. Each of them proves that the write was not applied. */
    private static final Map<String, Kind> BY_REASON = Map.of(
            "WRONG_POSITION",
            Kind.WRONG_POSITION,
            "TRIMMED",
            Kind.TRIMMED,
            "DELETED",
            Kind.DELETED,
            "OTHER_HISTORY",
            Kind.OTHER_HISTORY,
            "FENCED",
            Kind.FENCED,
            "REJECTED",
            Kind.REJECTED,
            "MACHINE_FAILED",
            Kind.MACHINE_FAILED,
            "SESSION_EXPIRED",
            Kind.RESPONSE_LOST,
            "ENTRY_TOO_LARGE",
            Kind.TOO_LARGE);

    private static final String APPLIED_REASON = "ALREADY_APPLIED";
    private static final Metadata.Key<String> REASON =
            Metadata.Key.of("cairn-reason", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> POSITION =
            Metadata.Key.of("cairn-position", Metadata.ASCII_STRING_MARSHALLER);
    private static final String NO_LEADER_TEXT = "etcdserver: no leader";

    private static final Metadata.Key<String> NOT_SENT =
            Metadata.Key.of("cairn-not-sent", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<byte[]> DETAIL =
            Metadata.Key.of("cairn-detail-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private Errors() {}

    /**
     * Refines an etcd error with Cairn's trailers. A trailer may report why a membership change was rejected. For a
     * write that timed out, a trailer may report that the peer found no leader and never forwarded the write.
     */
    static Status refined(Status status, Metadata trailers) {
        String reason = trailers.get(REASON);
        if (reason != null) {
            ErrorDetails.Builder details = ErrorDetails.newBuilder().setReason(reason);
            Optional.ofNullable(trailers.get(POSITION))
                    .filter(digits -> digits.matches("-?\\d{1,18}"))
                    .map(Long::parseLong)
                    .ifPresent(details::setPosition);
            return ReportedReason.attach(status, details.build());
        }
        byte[] detail = trailers.get(DETAIL);
        if (detail != null) {
            return status.withCause(new RejectionDetail(new String(detail, StandardCharsets.UTF_8)));
        }
        return trailers.containsKey(NOT_SENT) ? Status.UNAVAILABLE.withDescription(NO_LEADER_TEXT) : status;
    }

    /**
     * Creates the exception for a failed call.
     *
     * @param sent whether the request may have reached a server
     * @param write whether the request could change anything
     */
    public static CairnException of(Status status, boolean sent, boolean write, String endpoint) {
        String text = firstLine(status.getDescription());
        String reason = status.getCause() instanceof ReportedReason cause ? String.valueOf(cause.getMessage()) : "";
        if (APPLIED_REASON.equals(reason) || text.equals(APPLIED_TEXT)) {
            return new CairnException(Kind.RESPONSE_LOST, Applied.YES, text, null);
        }
        String description = String.valueOf(status.getDescription());
        if (description.startsWith(REJECTED_PREFIX)) {
            return new CairnException(Kind.REJECTED, Applied.NO, description.substring(REJECTED_PREFIX.length()), null);
        }
        Kind reported = BY_REASON.get(reason);
        if (reported != null) {
            return new CairnException(reported, Applied.NO, text, status.getCause());
        }
        Kind kind = text.startsWith(MACHINE_FAILED_PREFIX) ? Kind.MACHINE_FAILED : kind(status, text);
        Applied applied = !write || !sent || isDefiniteRejection(text, kind) ? Applied.NO : Applied.UNKNOWN;
        return new CairnException(kind, applied, message(status, text, sent, endpoint), status.getCause());
    }

    /**
     * Creates the exception that background work reports when the client is closed. Such work has no caller to receive
     * an {@link IllegalStateException}.
     */
    public static CairnException closed(@Nullable Throwable cause) {
        String text = cause == null ? null : cause.getMessage();
        return new CairnException(Kind.CANCELLED, Applied.NO, text == null ? "the client is closed" : text, cause);
    }

    /**
     * Creates the exception for a reader whose cluster was restored or replaced. Continuing would mix the records of
     * two histories.
     */
    public static CairnException otherCluster() {
        return new CairnException(
                Kind.OTHER_HISTORY,
                Applied.NO,
                "the cluster was restored or replaced while it was being read; resume after the last sequence number"
                        + " to learn whether that record was lost",
                null);
    }

    private static Kind kind(Status status, String text) {
        Kind known = BY_TEXT.get(text);
        if (known != null) {
            return known;
        }
        Kind ofLog = BY_BEGINNING.get(text.split(";", 2)[0]);
        if (ofLog != null) {
            return ofLog;
        }
        return switch (status.getCode()) {
            case INVALID_ARGUMENT -> Kind.INVALID_REQUEST;
            case NOT_FOUND -> Kind.NOT_FOUND;
            case FAILED_PRECONDITION, OUT_OF_RANGE, ALREADY_EXISTS, ABORTED -> Kind.FAILED_PRECONDITION;
            case PERMISSION_DENIED, UNAUTHENTICATED -> Kind.PERMISSION_DENIED;
            case RESOURCE_EXHAUSTED -> exceedsMessageLimit(text) ? Kind.TOO_LARGE : Kind.OVERLOADED;
            case UNAVAILABLE -> Kind.UNAVAILABLE;
            case DEADLINE_EXCEEDED -> Kind.TIMEOUT;
            case UNIMPLEMENTED -> Kind.UNIMPLEMENTED;
            case CANCELLED -> Kind.CANCELLED;
            case DATA_LOSS -> Kind.CORRUPT;
            default -> Kind.INTERNAL;
        };
    }

    /** Returns whether the error proves that the write was not applied and never will be. */
    private static boolean isDefiniteRejection(String text, Kind kind) {
        return switch (kind) {
            case COMPACTED,
                    FUTURE_REVISION,
                    TRIMMED,
                    WRONG_POSITION,
                    DELETED,
                    OTHER_HISTORY,
                    FENCED,
                    INVALID_REQUEST,
                    NOT_FOUND,
                    FAILED_PRECONDITION,
                    PERMISSION_DENIED,
                    UNIMPLEMENTED,
                    REJECTED,
                    MACHINE_FAILED,
                    TOO_LARGE -> true;
            // "leader changed" can occur after the write was sent to other peers, but "no leader" only before.
            case NO_LEADER -> text.equals(NO_LEADER_TEXT);
            case OVERLOADED, RESPONSE_LOST -> BY_TEXT.containsKey(text);
            // NO_SPACE is not definite: the write that crosses the quota is applied and still gets this error.
            case NO_SPACE, UNAVAILABLE, TIMEOUT, CORRUPT, CANCELLED, INTERNAL -> false;
        };
    }

    /** Returns whether a session records this failure, so that every duplicate of the write has the same outcome. */
    static boolean isRemembered(Kind kind) {
        return BY_BEGINNING.containsValue(kind) || kind == Kind.REJECTED || kind == Kind.MACHINE_FAILED;
    }

    /**
     * Returns whether a request exceeded the server's message size limit. Go and Java servers word this error
     * differently. An error that names the limit 2147483647 does not count, because that is the client's own limit for
     * responses.
     */
    private static boolean exceedsMessageLimit(String text) {
        return text.contains("larger than max") || text.matches(".*exceeds maximum size (?!2147483647\\b).*");
    }

    private static String message(Status status, String text, boolean sent, String endpoint) {
        if (text.startsWith("etcdserver: ") || text.startsWith("cairn: ")) {
            return text;
        }
        if (text.equals("http2 exception")) {
            return endpoint
                    + " does not respond in HTTP/2; check that it is a client port, and not a peer or metrics port";
        }
        String why = sent || status.getCause() == null ? text : rootCause(status.getCause());
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return sent ? endpoint + " did not respond in time" : "cannot reach " + endpoint + " in time";
        }
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            return (sent ? "lost the connection to " : "cannot reach ") + endpoint + ": " + why;
        }
        return text.isEmpty() ? status.getCode().toString() : text;
    }

    private static String rootCause(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof NotSslRecordException) {
            return "it does not use TLS; connect with http://";
        }
        return firstLine(root.getMessage() == null ? root.toString() : root.getMessage());
    }

    private static String firstLine(@Nullable String text) {
        return text == null ? "" : text.lines().findFirst().orElse("");
    }

    /** Returns a copy of the failure with a different {@code applied} state. */
    static CairnException with(CairnException failure, Applied known) {
        return known == failure.applied()
                ? failure
                : new CairnException(failure.kind(), known, String.valueOf(failure.getMessage()), failure.getCause());
    }

    /** Returns a copy of the failure with the stack trace of the current thread. */
    public static CairnException rethrown(CairnException failure) {
        return new CairnException(failure.kind(), failure.applied(), String.valueOf(failure.getMessage()), failure);
    }
}
