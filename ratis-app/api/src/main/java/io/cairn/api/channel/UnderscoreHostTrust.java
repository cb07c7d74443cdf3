package io.cairn.api.channel;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies servers as the JDK does, but does its own matching of host names that contain an underscore. The JDK rejects
 * every certificate for such a name, whereas etcd's clients accept a certificate that matches.
 */
final class UnderscoreHostTrust extends X509ExtendedTrustManager {
    /** The type of a subject alternative name, as numbered in RFC 5280, section 4.2.1.6. */
    private static final int DNS_NAME = 2;

    private final X509ExtendedTrustManager jdk;

    /** @param authorities the trusted CA certificates; null for the system trust store */
    UnderscoreHostTrust(@Nullable List<X509Certificate> authorities) throws SSLException {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(authorities == null ? null : store(authorities));
            jdk = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new SSLException("the CA certificates cannot be used: " + e.getMessage(), e);
        }
    }

    private static KeyStore store(List<X509Certificate> authorities) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry(String.valueOf(store.size()), authority);
        }
        return store;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        String host = engine.getPeerHost();
        if (host == null || !host.contains("_")) {
            jdk.checkServerTrusted(chain, authType, engine);
            return;
        }
        jdk.checkServerTrusted(chain, authType);
        // gRPC does not strip the port from an address that it cannot parse.
        requireName(chain[0], host.replaceFirst(":\\d+$", ""));
    }

    /**
     * Checks that the certificate is valid for the host name. A wildcard matches the first label of a name, as in RFC
     * 6125, section 6.4.3.
     */
    private static void requireName(X509Certificate certificate, String host) throws CertificateException {
        String wildcard = host.replaceFirst("^[^.]+\\.", "*.");
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        if (names == null
                || names.stream()
                        .filter(name -> name.get(0).equals(DNS_NAME))
                        .map(name -> String.valueOf(name.get(1)))
                        .noneMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard))) {
            throw new CertificateException("No subject alternative DNS name matching " + host + " found.");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        jdk.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        jdk.checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        jdk.checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }
}
