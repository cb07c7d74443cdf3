package io.cairn.api.channel;

import io.grpc.Metadata;

/**
 * The metadata that ties a call to one cluster. A peer of another cluster rejects the call, and names its own cluster in the
 * trailers. A client that knows no cluster yet sends {@link #UNKNOWN}, and gets the ID in the headers of the response.
 */
public final class ClusterHeader {
    /** The value is the cluster's ID in hexadecimal, in lower case and without leading zeros. */
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("cairn-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

    public static final String UNKNOWN = "0";

    private ClusterHeader() {}
}
