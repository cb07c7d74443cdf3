package io.cairn.server.port.gateway;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Maps HTTP headers to the metadata and timeout of the gRPC call. */
final class RequestHeaders {
    /**
     * The default and maximum timeout of a unary call. It keeps a call whose client has disappeared from counting
     * against the limit of concurrent calls forever.
     */
    private static final Duration LONGEST_CALL = Duration.ofMinutes(10);

    private static final String METADATA_PREFIX = "grpc-metadata-";
    private static final Pattern NAME = Pattern.compile("[0-9a-z_.-]{1,64}");
    private static final Pattern TIMEOUT = Pattern.compile("(\\d{1,8})([HMSmun])");
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "H", ChronoUnit.HOURS,
            "M", ChronoUnit.MINUTES,
            "S", ChronoUnit.SECONDS,
            "m", ChronoUnit.MILLIS,
            "u", ChronoUnit.MICROS,
            "n", ChronoUnit.NANOS);

    private RequestHeaders() {}

    /**
     * Returns the call metadata, which consists of {@code Authorization} and the headers that begin with
     * {@code Grpc-Metadata-}.
     */
    static Metadata metadata(HttpHeaders headers) {
        Metadata metadata = new Metadata();
        for (Map.Entry<String, String> header : headers) {
            String name = name(header.getKey().toLowerCase(Locale.ROOT));
            if (name != null) {
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), header.getValue());
            }
        }
        return metadata;
    }

    private static @Nullable String name(String header) {
        if (header.equals("authorization")) {
            return header;
        }
        if (!header.startsWith(METADATA_PREFIX)) {
            return null;
        }
        String name = header.substring(METADATA_PREFIX.length());
        // Clients must not set gRPC's reserved headers, which gRPC trusts.
        boolean usable = NAME.matcher(name).matches()
                && !name.startsWith("grpc-")
                && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
        return usable ? name : null;
    }

    /**
     * Returns the timeout in the {@code Grpc-Timeout} header, capped at {@link #LONGEST_CALL}, which is also the
     * default.
     */
    static Duration timeout(HttpHeaders headers) {
        String text = headers.get("Grpc-Timeout");
        Matcher given = TIMEOUT.matcher(text == null ? "" : text);
        if (!given.matches()) {
            return LONGEST_CALL;
        }
        Duration timeout = Duration.of(Long.parseLong(given.group(1)), UNITS.get(given.group(2)));
        return timeout.compareTo(LONGEST_CALL) < 0 ? timeout : LONGEST_CALL;
    }
}
