package io.cairn.tls.endpoint;

import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The TLS files of one port. They are read when the port is opened, not here.
 *
 * @param certificate the certificate and its chain
 * @param authorities CAs that must have issued remote certificates; null for the system trust store
 * @param revocations certificate revocation lists; null if none
 * @param clientCertAuth whether certificates are required; on the client port, the common name is then the user
 * @param allowed restrictions on remote certificates
 * @param automatic whether the peer generates the certificate and key if they are missing
 */
public record TlsFiles(
        Path certificate,
        Path key,
        @Nullable Path authorities,
        @Nullable Path revocations,
        boolean clientCertAuth,
        AllowedCertificates allowed,
        boolean automatic) {

    /** Returns whether the remote side must present a certificate. As in etcd, configuring a CA implies this. */
    public boolean requiresCertificate() {
        return clientCertAuth || authorities != null;
    }

    /**
     * Restricts which CA-signed certificates are accepted.
     *
     * @param names a certificate must have one of these common names; empty allows any
     * @param hosts a certificate must be valid for one of these host names or IP addresses; empty allows any
     */
    public record AllowedCertificates(Set<String> names, Set<String> hosts) {
        /** No restriction. */
        public static final AllowedCertificates ANY = new AllowedCertificates(Set.of(), Set.of());

        public AllowedCertificates {
            names = Set.copyOf(names);
            hosts = Set.copyOf(hosts);
        }
    }
}
