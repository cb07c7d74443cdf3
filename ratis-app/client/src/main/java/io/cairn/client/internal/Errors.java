package io.cairn.client.internal;

import io.cairn.api.batch.BatchedError;
import io.cairn.api.error.ApiError;
import io.cairn.api.error.ApiError.Effect;
import io.cairn.api.error.ErrorTrailers;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Maps failed calls to {@link CairnException}, by the table of {@link ApiError} or else by the status code.
 */
public final class Errors {
    /**
     * The ways in which grpc-java reports a broken connection with a misleading code: UNKNOWN, or CANCELLED although the server
     * closed the call, for example during shutdown.
     */
    private static final Set<String> BROKEN_CONNECTION =
            Set.of("channel closed", "RST_STREAM closed stream. HTTP/2 error code: CANCEL");

    private Errors() {}

    /** Refines a status with Cairn's trailers. */
    static Status refined(Status status, Metadata trailers) {
        if (ErrorTrailers.isNotSent(trailers)) {
            return ApiError.NO_LEADER.status();
        }
        return ErrorTrailers.detail(trailers)
                .map(detail -> status.withCause(new RejectionDetail(detail)))
                .orElseGet(() -> ReportedReason.attach(status, ErrorTrailers.details(trailers)));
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
        ApiError known = ApiError.of(reason, text).orElse(null);
        if (known == ApiError.REJECTED) {
            return new CairnException(
                    Kind.REJECTED,
                    Applied.NO,
                    String.valueOf(status.getDescription()).replaceFirst(Pattern.quote(known.text()), ""),
                    null);
        }
        Kind kind = known == null ? kind(status, text) : kind(known.kind());
        Effect effect =
                known != null ? known.effect() : kind == Kind.TOO_LARGE ? Effect.NONE : Effect.of(status.getCode());
        Applied applied = switch (effect) {
            case NONE -> Applied.NO;
            case NONE_EXCEPT_ON_ETCD, UNKNOWN -> write && sent ? Applied.UNKNOWN : Applied.NO;
            case APPLIED -> Applied.YES;
        };
        return new CairnException(kind, applied, message(status, text, sent, endpoint), status.getCause());
    }

    /**
     * Creates the exception for an error of a peer in this process, which is known not to be etcd.
     *
     * @param name the name of an {@link ApiError}, of which the peer has its own copy because this client is shaded
     */
    public static CairnException ofLocalPeer(String name, boolean write, String message, @Nullable Throwable cause) {
        ApiError error = ApiError.valueOf(name);
        Applied applied = switch (error.effect()) {
            case NONE, NONE_EXCEPT_ON_ETCD -> Applied.NO;
            case UNKNOWN -> write ? Applied.UNKNOWN : Applied.NO;
            case APPLIED -> Applied.YES;
        };
        return new CairnException(kind(error.kind()), applied, message, cause);
    }

    /** Creates the exception for one request of a batch. It has changed nothing, unless the error reports a lost result. */
    static CairnException of(BatchedError error) {
        Status status = Status.fromCodeValue(error.getCode()).withDescription(error.getMessage());
        return of(ReportedReason.attach(status, error.getDetails()), true, false, "");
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

    /** Returns whether a request has failed because the peer or the cluster version lacks something that it uses. */
    public static boolean isTooNew(CairnException failure) {
        return failure.kind() == Kind.UNIMPLEMENTED
                || ApiError.NOT_FINALIZED.text().equals(failure.getMessage());
    }

    private static Kind kind(ApiError.Kind kind) {
        return Kind.valueOf(kind.name());
    }

    private static Kind kind(Status status, String text) {
        if (BROKEN_CONNECTION.contains(text)) {
            return Kind.UNAVAILABLE;
        }
        return status.getCode() == Status.Code.RESOURCE_EXHAUSTED && exceedsMessageLimit(text)
                ? Kind.TOO_LARGE
                : kind(ApiError.Kind.of(status.getCode()));
    }

    /** Returns whether a session records this failure, so that every duplicate of the write has the same outcome. */
    static boolean isRemembered(Kind kind) {
        return switch (kind) {
            case WRONG_POSITION, CONFLICT, TRIMMED, DELETED, OTHER_HISTORY, FENCED, REJECTED, MACHINE_FAILED -> true;
            default -> false;
        };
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
