package io.cairn.api.error;

import io.cairn.api.log.ErrorDetails;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes and reads the trailers that Cairn adds to an {@link ApiError}. */
public final class ErrorTrailers {
    private static final Metadata.Key<String> REASON =
            Metadata.Key.of("cairn-reason", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> POSITION =
            Metadata.Key.of("cairn-position", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * Signals to Cairn's own client that a write was never sent. The text of {@link ApiError#NOT_SENT} cannot do so, because
     * etcd uses the same text for writes that may be applied.
     */
    private static final Metadata.Key<String> NOT_SENT =
            Metadata.Key.of("cairn-not-sent", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * Carries details of an error in UTF-8. They cannot be part of the error text, because etcd's clients recognize an
     * error by its exact text.
     */
    private static final Metadata.Key<byte[]> DETAIL =
            Metadata.Key.of("cairn-detail-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /**
     * The length at which a detail is truncated. A detail quotes names that users chose, and gRPC's clients accept only
     * 8 KiB of trailers.
     */
    private static final int DETAIL_CHARS_MAX = 1000;

    private ErrorTrailers() {}

    static Metadata of(ApiError error, String detail) {
        Metadata trailers = new Metadata();
        if (error.hasReason()) {
            trailers.put(REASON, error.name());
        }
        if (!detail.isEmpty()) {
            trailers.put(
                    DETAIL,
                    detail.substring(0, Math.min(detail.length(), DETAIL_CHARS_MAX))
                            .getBytes(StandardCharsets.UTF_8));
        }
        if (error == ApiError.NOT_SENT) {
            trailers.put(NOT_SENT, "true");
        }
        return trailers;
    }

    static Metadata of(ApiError error, long position) {
        Metadata trailers = of(error, "");
        trailers.put(POSITION, Long.toString(position));
        return trailers;
    }

    /** Returns the reason and the position, which are unset if the error has none. */
    public static ErrorDetails details(@Nullable Metadata trailers) {
        ErrorDetails.Builder details = ErrorDetails.newBuilder();
        if (trailers != null) {
            Optional.ofNullable(trailers.get(REASON)).ifPresent(details::setReason);
            Optional.ofNullable(trailers.get(POSITION))
                    .filter(digits -> digits.matches("-?\\d{1,18}"))
                    .map(Long::parseLong)
                    .ifPresent(details::setPosition);
        }
        return details.build();
    }

    /** Returns the explanation of an error whose message is fixed, such as why a membership change was rejected. */
    public static Optional<String> detail(Metadata trailers) {
        return Optional.ofNullable(trailers.get(DETAIL)).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    /** Returns whether the peer found no leader in time, and never forwarded the write. */
    public static boolean isNotSent(Metadata trailers) {
        return trailers.containsKey(NOT_SENT);
    }
}
