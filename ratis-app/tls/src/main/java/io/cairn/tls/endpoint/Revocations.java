package io.cairn.tls.endpoint;

import io.cairn.common.PemBlock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Rejects certificates revoked by the CRLs in a file (RFC 5280, section 5).
 *
 * <p>A list can only cause certificates to be rejected, so it applies even if no trusted CA has signed it. Its issuer
 * may be an intermediate CA, or a CA that was just removed from the trusted CAs; that removal must not fail because of
 * the CA's list.
 *
 * @param verified whether a trusted CA has signed at least one list in the file
 */
record Revocations(List<X509CRL> lists, boolean verified) implements StrictTrustPolicy.Rule {
    /**
     * Parses CRLs in PEM or DER.
     *
     * @param authorities the trusted CAs
     * @param before the lists in force so far, if any; an unverified file does not cancel earlier lists that trusted
     *     CAs have signed
     * @throws IOException with a human-readable reason
     */
    static Revocations read(byte[] bytes, Collection<X509Certificate> authorities, @Nullable Revocations before)
            throws IOException {
        List<PemBlock> blocks = PemBlock.all(bytes);
        List<X509CRL> lists = new ArrayList<>(blocks.isEmpty() ? decoded(bytes) : List.of());
        for (PemBlock block : blocks) {
            if (block.label().endsWith("CRL") || block.label().equals("PKCS7")) {
                lists.addAll(decoded(block.der()));
            }
        }
        if (lists.isEmpty()) {
            throw new IOException("no revocation list found");
        }
        Predicate<X509CRL> trusted = list -> authorities.stream().anyMatch(authority -> signed(list, authority));
        boolean verified = lists.stream().anyMatch(trusted);
        Stream<X509CRL> kept = verified || before == null
                ? Stream.empty()
                : before.lists.stream().filter(trusted);
        return new Revocations(Stream.concat(lists.stream(), kept).toList(), verified);
    }

    private static List<X509CRL> decoded(byte[] der) throws IOException {
        try {
            return CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(der)).stream()
                    .map(X509CRL.class::cast)
                    .toList();
        } catch (CRLException | CertificateException e) {
            throw new IOException("malformed revocation list", e);
        }
    }

    /** Returns the chain that the remote side presented; throws if there is none. */
    static X509Certificate[] peerChain(SSLSession session) throws SSLPeerUnverifiedException {
        return Stream.of(session.getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toArray(X509Certificate[]::new);
    }

    private static boolean signed(X509CRL list, X509Certificate authority) {
        if (!list.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            list.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherSigner) {
            return false;
        }
    }

    @Override
    public void check(X509Certificate[] chain) throws CertificateException {
        for (X509Certificate certificate : chain) {
            for (X509CRL list : lists) {
                // The lookup also matches the issuer, since other CAs use the same serial numbers.
                if (list.getRevokedCertificate(certificate) != null) {
                    throw new CertificateException(
                            "certificate " + certificate.getSerialNumber().toString(16) + " of "
                                    + certificate.getSubjectX500Principal() + " has been revoked");
                }
            }
        }
    }

    /** Returns the earliest next-update time of the CRLs; empty if none has one. */
    Optional<Instant> nextUpdate() {
        return lists.stream()
                .map(X509CRL::getNextUpdate)
                .filter(Objects::nonNull)
                .min(Date::compareTo)
                .map(Date::toInstant);
    }
}
