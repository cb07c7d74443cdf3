package io.cairn.server.config;

import io.cairn.common.HostPort;
import io.cairn.tls.endpoint.TlsFiles;
import io.cairn.tls.endpoint.TlsFiles.AllowedCertificates;
import io.cairn.tls.endpoint.TlsProtocols;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Reads the TLS settings of the client port and the peer port. */
final class TlsSettings {
    private static final String TLS_1_2 = "TLS1.2";
    private static final String TLS_1_3 = "TLS1.3";
    /**
     * Weak cipher suites that Go supports and Java may not. Hardening guides still list the suites with an RSA key
     * exchange.
     */
    private static final Pattern WEAK = Pattern.compile(
            "TLS_(ECDHE_RSA|ECDHE_ECDSA|RSA)_WITH_(RC4_128|3DES_EDE_CBC)_SHA|TLS_RSA_WITH_AES_(128|256)_(CBC|GCM)_SHA(256|384)?");

    private final LayeredSettings layers;

    TlsSettings(LayeredSettings layers) {
        this.layers = layers;
    }

    @Nullable
    TlsFiles clientFiles() throws ConfigException {
        SettingValue certificate = layers.get(Setting.CERT_FILE);
        SettingValue key = layers.get(Setting.KEY_FILE);
        boolean automatic = layers.get(Setting.AUTO_TLS).isTrue()
                && certificate.text().isEmpty()
                && key.text().isEmpty();
        return files(
                layers.get(Setting.LISTEN_CLIENT_URLS),
                certificate,
                key,
                layers.get(Setting.TRUSTED_CA_FILE),
                layers.get(Setting.CLIENT_CRL_FILE),
                layers.get(Setting.CLIENT_CERT_AUTH).isTrue(),
                new AllowedCertificates(
                        Set.of(),
                        layers.get(Setting.CLIENT_CERT_ALLOWED_HOSTNAME).names()),
                automatic ? layers.get(Setting.DATA_DIR).path().resolve("auto-tls") : null);
    }

    @Nullable
    TlsFiles peerFiles() throws ConfigException {
        return files(
                layers.get(Setting.LISTEN_PEER_URLS),
                layers.get(Setting.PEER_CERT_FILE),
                layers.get(Setting.PEER_KEY_FILE),
                layers.get(Setting.PEER_TRUSTED_CA_FILE),
                layers.get(Setting.PEER_CRL_FILE),
                layers.get(Setting.PEER_CLIENT_CERT_AUTH).isTrue(),
                new AllowedCertificates(
                        layers.get(Setting.PEER_CERT_ALLOWED_CN).names(),
                        layers.get(Setting.PEER_CERT_ALLOWED_HOSTNAME).names()),
                null);
    }

    /**
     * Returns the TLS files of a port, or null if the port has no TLS.
     *
     * @param own directory for a generated certificate and key; null if the operator supplies them
     */
    private static @Nullable TlsFiles files(
            SettingValue urls,
            SettingValue certificate,
            SettingValue key,
            SettingValue authorities,
            SettingValue revocations,
            boolean clientCertAuth,
            AllowedCertificates allowed,
            @Nullable Path own)
            throws ConfigException {
        if (Addresses.ports(urls).stream().noneMatch(HostPort::secure)) {
            return null;
        }
        for (SettingValue file : List.of(certificate, key)) {
            if (own == null && file.text().isEmpty()) {
                throw urls.invalid("https:// needs " + certificate.setting().flag() + " and "
                        + key.setting().flag() + ", and " + file.setting().flag() + " is not set");
            }
        }
        return new TlsFiles(
                own == null ? certificate.path() : own.resolve("port.pem"),
                own == null ? key.path() : own.resolve("port.key"),
                authorities.optionalPath(),
                revocations.optionalPath(),
                clientCertAuth,
                allowed,
                own != null);
    }

    TlsProtocols protocols() throws ConfigException {
        SettingValue oldest = layers.get(Setting.TLS_MIN_VERSION);
        SettingValue newest = layers.get(Setting.TLS_MAX_VERSION);
        SettingValue suites = layers.get(Setting.CIPHER_SUITES);
        boolean with12 = oldest.isFirst(TLS_1_2, TLS_1_3);
        boolean with13 = newest.isFirst(TLS_1_3, TLS_1_2);
        if (!with12 && !with13) {
            throw oldest.invalid("is newer than " + newest.setting().flag() + "=" + newest.text());
        }
        List<String> versions = new ArrayList<>();
        if (with13) {
            versions.add("TLSv1.3");
        }
        if (with12) {
            versions.add("TLSv1.2");
        }
        return new TlsProtocols(versions, suites.text().isEmpty() ? List.of() : suites(suites, with12));
    }

    private List<String> suites(SettingValue given, boolean with12) throws ConfigException {
        if (!with12) {
            throw given.invalid("cipher suites cannot be configured when only TLS1.3 is enabled");
        }
        Set<String> known = known();
        List<String> suites = new ArrayList<>();
        for (String name : given.text().split(",")) {
            // Go named the two ChaCha20 suites before IANA did, without the _SHA256 suffix.
            String suite = name.strip().replaceFirst("_CHACHA20_POLY1305$", "$0_SHA256");
            if (known.contains(suite)) {
                suites.add(suite);
            } else if (WEAK.matcher(suite).matches()) {
                layers.warn(given.message(suite + " is ignored: this JVM has disabled it as too weak"));
            } else {
                throw given.invalid("unknown cipher suite " + suite + "; did you mean "
                        + SpellingSuggestions.closest(suite, known) + "?");
            }
        }
        if (suites.isEmpty()) {
            throw given.invalid("this JVM supports none of them; remove the setting to get all secure suites");
        }
        return suites;
    }

    private static Set<String> known() {
        try {
            return Set.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no TLS", e);
        }
    }
}
