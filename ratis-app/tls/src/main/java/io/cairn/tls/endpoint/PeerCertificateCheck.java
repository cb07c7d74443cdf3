package io.cairn.tls.endpoint;

import java.io.IOException;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;

/**
 * Verifies a peer's own certificate as the other peers would, assuming that they have the same TLS settings. Open
 * connections outlive a renewal, so a bad certificate would otherwise go unnoticed until the next election.
 *
 * @param host the host in this peer's URL
 */
record PeerCertificateCheck(TlsFiles files, String host) {
    /**
     * Requires of a new certificate only what the old one satisfies: the other peers may have other settings, or know
     * this peer under another host. An old certificate that has expired or was revoked gives way to any new one.
     *
     * @throws IOException if the old certificate should stay in use, with the file and a human-readable reason
     */
    void checkRenewal(Credentials old, Credentials renewed) throws IOException {
        if (rejection(old).isPresent()) {
            return;
        }
        Optional<String> rejection = rejection(renewed);
        if (rejection.isPresent()) {
            throw new IOException(rejection.get());
        }
        if (namesHost(old) && !namesHost(renewed)) {
            throw new IOException(describe("it is not valid for " + host));
        }
    }

    /** Why the certificate fails the CAs, revocation lists or allowed names that were loaded with it, if it does. */
    Optional<String> rejection(Credentials credentials) {
        X509Certificate[] chain = credentials.chain().toArray(X509Certificate[]::new);
        try {
            credentials.trust().checkServerTrusted(chain, TlsEndpoint.ANY_KEY_EXCHANGE);
            if (files.requiresCertificate()) {
                credentials.trust().checkClientTrusted(chain, TlsEndpoint.ANY_KEY_EXCHANGE);
            }
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of(describe(reason(e)));
        }
    }

    private boolean namesHost(Credentials credentials) {
        try {
            return new AllowedHosts(Set.of(host)).allow(credentials.chain().get(0));
        } catch (CertificateException malformedNames) {
            return false;
        }
    }

    private String describe(String reason) {
        return "other peers would reject " + files.certificate() + ": " + reason;
    }

    /** The JDK's messages for the common mistakes name its own classes rather than the mistake. */
    private static String reason(Throwable failure) {
        if (failure instanceof CertificateExpiredException) {
            return "it has expired";
        }
        if (failure instanceof CertificateNotYetValidException) {
            return "it is not valid yet";
        }
        if (failure instanceof CertPathBuilderException
                || failure instanceof SignatureException
                || failure instanceof CertPathValidatorException invalid
                        && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR) {
            return "no trusted CA has signed it";
        }
        return failure.getCause() == null ? String.valueOf(failure.getMessage()) : reason(failure.getCause());
    }
}
