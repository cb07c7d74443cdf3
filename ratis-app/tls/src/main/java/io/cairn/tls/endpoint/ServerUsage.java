package io.cairn.tls.endpoint;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Rejects certificates that are valid only for clients. One CA often issues the certificates of both peers and
 * applications, and the peer port gives all data to whoever passes the handshake. Every peer is also a server and has
 * only one certificate, so this rule rejects no peer that works.
 */
record ServerUsage() implements StrictTrustPolicy.Rule {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String ANY_USAGE = "2.5.29.37.0";

    @Override
    public void check(X509Certificate[] chain) throws CertificateException {
        List<String> usages = chain[0].getExtendedKeyUsage();
        // A certificate that lists no usages is valid for all of them (RFC 5280, section 4.2.1.12).
        if (usages != null && !usages.contains(SERVER_AUTH) && !usages.contains(ANY_USAGE)) {
            throw new CertificateException("the certificate of " + chain[0].getSubjectX500Principal()
                    + " is not a peer's: its extended key usage lacks serverAuth");
        }
    }
}
