package io.cairn.tls.endpoint;

import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.endpoint.TlsFiles.AllowedCertificates;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A port's identity and trust material, as loaded from its files at one point in time.
 *
 * @param chain the certificate chain, which begins with the port's own certificate
 * @param essential the certificates whose expiry would break the port
 * @param revocations the revocation lists; null if none are known
 */
record Credentials(
        List<X509Certificate> chain,
        X509ExtendedKeyManager keys,
        X509ExtendedTrustManager trust,
        List<X509Certificate> essential,
        @Nullable Revocations revocations) {
    /** The password of a key store that is never persisted. */
    private static final char[] PASSWORD = "memory".toCharArray();

    /**
     * Parses the contents of a port's TLS files.
     *
     * @param before the revocations in force so far, if any
     * @throws IOException with the file and a human-readable reason
     */
    static Credentials of(TlsContents contents, AllowedCertificates allowed, @Nullable Revocations before)
            throws IOException {
        List<X509Certificate> chain = contents.certificate().read(Pem::certificates);
        PublicKey publicKey = chain.get(0).getPublicKey();
        PrivateKey key = contents.key().read(pem -> Pem.privateKey(pem, publicKey.getAlgorithm()));
        try {
            if (!new Issued(chain.get(0), key).keyMatches()) {
                throw new IOException(contents.key().path() + ": private key does not match public key of "
                        + contents.certificate().path());
            }
            X509ExtendedTrustManager authorities = authorities(contents);
            Revocations revocations = contents.revocations() == null
                    ? null
                    : contents.revocations()
                            .read(bytes -> Revocations.read(bytes, List.of(authorities.getAcceptedIssuers()), before));
            return new Credentials(
                    chain,
                    keys(chain, key),
                    stricter(authorities, allowed, revocations),
                    essential(
                            chain,
                            contents.authorities() == null ? List.of() : List.of(authorities.getAcceptedIssuers())),
                    revocations);
        } catch (GeneralSecurityException e) {
            throw new IOException(contents.certificate().path() + " cannot be used: " + e.getMessage(), e);
        }
    }

    /** Returns these credentials with one more requirement on remote certificates. */
    Credentials requiring(StrictTrustPolicy.Rule rule) {
        return new Credentials(chain, keys, new StrictTrustPolicy(trust, List.of(rule)), essential, revocations);
    }

    /**
     * Returns the certificates whose expiry would break this port: its own chain, the trusted CA that issued the chain, and
     * the trusted CA that expires last. Other CAs may be left over from a rotation, so they are ignored.
     */
    private static List<X509Certificate> essential(List<X509Certificate> chain, List<X509Certificate> authorities) {
        Comparator<X509Certificate> byExpiry = Comparator.comparing(X509Certificate::getNotAfter);
        X509Certificate top = chain.get(chain.size() - 1);
        return Stream.of(
                        chain.stream(),
                        authorities.stream()
                                .filter(authority -> Authority.isIssuer(authority, top))
                                .max(byExpiry)
                                .stream(),
                        authorities.stream().max(byExpiry).stream())
                .flatMap(certificates -> certificates)
                .toList();
    }

    private static X509ExtendedKeyManager keys(List<X509Certificate> chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        store.setKeyEntry("port", key, PASSWORD, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, PASSWORD);
        return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
    }

    private static X509ExtendedTrustManager authorities(TlsContents contents)
            throws GeneralSecurityException, IOException {
        KeyStore store = null;
        if (contents.authorities() != null) {
            store = emptyStore();
            for (X509Certificate authority : contents.authorities().read(Pem::certificates)) {
                store.setCertificateEntry(String.valueOf(store.size()), authority);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        // A null store selects the system's default trust store.
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static X509ExtendedTrustManager stricter(
            X509ExtendedTrustManager authorities, AllowedCertificates allowed, @Nullable Revocations revocations) {
        List<StrictTrustPolicy.Rule> rules = new ArrayList<>();
        if (!allowed.names().isEmpty()) {
            rules.add(new AllowedNames(allowed.names()));
        }
        if (!allowed.hosts().isEmpty()) {
            rules.add(new AllowedHosts(allowed.hosts()));
        }
        if (revocations != null) {
            rules.add(revocations);
        }
        return new StrictTrustPolicy(authorities, rules);
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    /** Accepts only certificates with one of these common names. */
    record AllowedNames(Set<String> names) implements StrictTrustPolicy.Rule {
        @Override
        public void check(X509Certificate[] chain) throws CertificateException {
            String name = CommonName.of(chain[0]);
            if (!names.contains(name)) {
                throw new CertificateException("common name '" + name + "' is not allowed");
            }
        }
    }
}
