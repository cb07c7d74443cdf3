package io.cairn.tls.endpoint;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Applies additional rules to certificates that pass CA validation. */
final class StrictTrustPolicy extends X509ExtendedTrustManager {
    /** An additional requirement on a certificate. */
    interface Rule {
        /**
         * Checks a chain that has passed CA validation.
         *
         * @throws CertificateException if the chain must be rejected
         */
        void check(X509Certificate[] chain) throws CertificateException;
    }

    private final X509ExtendedTrustManager authorities;
    private final List<Rule> rules;

    StrictTrustPolicy(X509ExtendedTrustManager authorities, List<Rule> rules) {
        this.authorities = authorities;
        this.rules = List.copyOf(rules);
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        for (Rule rule : rules) {
            rule.check(chain);
        }
    }

    private static void requireHost(X509Certificate[] chain, String host) throws CertificateException {
        if (!new AllowedHosts(Set.of(host)).allow(chain[0])) {
            throw new CertificateException("No subject alternative DNS name matching " + host + " found.");
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        authorities.checkClientTrusted(chain, authType, engine);
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        String host = engine.getPeerHost();
        if (host != null && host.contains("_")) {
            // Check the host name here, because the JDK rejects every name with an underscore, whereas etcd accepts
            // such names.
            authorities.checkServerTrusted(chain, authType);
            requireHost(chain, host);
        } else {
            authorities.checkServerTrusted(chain, authType, engine);
        }
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        authorities.checkClientTrusted(chain, authType, socket);
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        authorities.checkServerTrusted(chain, authType, socket);
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.checkClientTrusted(chain, authType);
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.checkServerTrusted(chain, authType);
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
