package io.cairn.tls.endpoint;

import java.util.List;

/**
 * The TLS versions and cipher suites that a port supports.
 *
 * @param versions Java protocol names
 * @param cipherSuites TLS 1.2 suites by IANA name, as in Java and Go; empty for all secure ones
 */
public record TlsProtocols(List<String> versions, List<String> cipherSuites) {
    /** The default, which allows TLS 1.2 and 1.3 with all secure cipher suites. */
    public static final TlsProtocols ALL = new TlsProtocols(List.of("TLSv1.3", "TLSv1.2"), List.of());

    public TlsProtocols {
        versions = List.copyOf(versions);
        cipherSuites = List.copyOf(cipherSuites);
    }
}
