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
import java.util.function.Function;
import javax.net.ssl.X509TrustManager;

/**
 * Verifies a peer's own certificate as the other peers would, assuming that they have the same TLS settings. Open
 * connections outlive a renewal, so a bad certificate would otherwise go unnoticed until the next election.
 *
 * @param files the files of the peer port
 * @param host the host in this peer's URL
 * @param trust returns the peer port's CAs and rules, given the credentials that are being checked
 */
record PeerCertificateCheck(TlsFiles files, String host, Function<Credentials, X509TrustManager> trust) {
    /**
     * Checks whether a renewed certificate may replace the old one. It must meet only the requirements that the old
     * certificate meets, because the other peers may have other settings, or know this peer under another host. An old
     * certificate that has expired or was revoked may be replaced by any new one.
     *
     * @throws IOException if the old certificate should stay in use, with the file and a human-readable reason
     */
    void checkRenewal(Credentials old, Credentials renewed) throws IOException {
        if (verify(old).isPresent()) {
            return;
        }
        Optional<String> rejection = namesHost(old) ? rejection(renewed) : verify(renewed);
        if (rejection.isPresent()) {
            throw new IOException(rejection.get());
        }
    }

    /** Returns the reason why other peers would reject the certificate; empty if they would accept it. */
    Optional<String> rejection(Credentials credentials) {
        return namesHost(credentials) ? verify(credentials) : Optional.of(describe("it is not valid for " + host));
    }

    /** Like {@link #rejection}, but for any host. */
    private Optional<String> verify(Credentials credentials) {
        X509Certificate[] chain = credentials.chain().toArray(X509Certificate[]::new);
        try {
            trust.apply(credentials).checkServerTrusted(chain, TlsEndpoint.ANY_KEY_EXCHANGE);
            if (files.requiresCertificate()) {
                trust.apply(credentials).checkClientTrusted(chain, TlsEndpoint.ANY_KEY_EXCHANGE);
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

    /**
     * Describes a validation failure. For the common errors, the JDK's messages name its own classes rather than the
     * cause.
     */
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
