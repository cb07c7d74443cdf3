package io.cairn.api.channel;

import io.grpc.Metadata;
import java.time.Duration;

/** The metadata with the staleness bound of a serializable read, for which etcd's requests have no field. */
public final class StalenessHeader {
    /** The value is a number of milliseconds. */
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("cairn-max-staleness-ms", Metadata.ASCII_STRING_MARSHALLER);

    /** The longest bound, which is 31 years. It admits even a peer that has never heard from a leader. */
    public static final Duration ANY = Duration.ofMillis(999_999_999_999L);

    private StalenessHeader() {}
}
