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
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Reads the TLS settings of a port. */
final class TlsSettings {
    private static final String TLS_1_2 = "TLS1.2";
    private static final String TLS_1_3 = "TLS1.3";
    /** Suites that Go has and Java may not. Hardening guides still list those with an RSA key exchange. */
    private static final Pattern WEAK = Pattern.compile(
            "TLS_(ECDHE_RSA|ECDHE_ECDSA|RSA)_WITH_(RC4_128|3DES_EDE_CBC)_SHA|TLS_RSA_WITH_AES_(128|256)_(CBC|GCM)_SHA(256|384)?");

    private TlsSettings() {}

    /**
     * Returns null if the port has no TLS.
     *
     * @param own directory for a generated certificate and key; null if the operator supplies them
     */
    static @Nullable TlsFiles files(
            SettingValue urls,
            SettingValue certificate,
            SettingValue key,
            SettingValue authorities,
            SettingValue revocations,
            boolean namesUsers,
            AllowedCertificates allowed,
            @Nullable Path own)
            throws ConfigException {
        if (Addresses.ports(urls).stream().noneMatch(HostPort::secure)) {
            return null;
        }
        for (SettingValue file : List.of(certificate, key)) {
            if (own == null && file.text().isEmpty()) {
                throw urls.wrong("https:// needs " + certificate.setting().flag() + " and "
                        + key.setting().flag() + ", and " + file.setting().flag() + " is not set");
            }
        }
        TlsFiles files = new TlsFiles(
                own == null ? certificate.path() : own.resolve("port.pem"),
                own == null ? key.path() : own.resolve("port.key"),
                authorities.optionalPath(),
                revocations.optionalPath(),
                namesUsers,
                allowed,
                own != null);
        if (!allowed.equals(AllowedCertificates.ANY) && !files.asksForCertificate()) {
            throw authorities.wrong("must be set: without it nobody is asked for a certificate, and all are let in");
        }
        return files;
    }

    static TlsProtocols protocols(
            SettingValue oldest, SettingValue newest, SettingValue suites, Consumer<String> warnings)
            throws ConfigException {
        boolean with12 = oldest.isFirst(TLS_1_2, TLS_1_3);
        boolean with13 = newest.isFirst(TLS_1_3, TLS_1_2);
        if (!with12 && !with13) {
            throw oldest.wrong("is newer than " + newest.setting().flag() + "=" + newest.text());
        }
        List<String> versions = new ArrayList<>();
        if (with13) {
            versions.add("TLSv1.3");
        }
        if (with12) {
            versions.add("TLSv1.2");
        }
        return new TlsProtocols(versions, suites.text().isEmpty() ? List.of() : suites(suites, with12, warnings));
    }

    private static List<String> suites(SettingValue given, boolean with12, Consumer<String> warnings)
            throws ConfigException {
        if (!with12) {
            throw given.wrong("cipher suites cannot be configured when only TLS1.3 is enabled");
        }
        Set<String> known = known();
        List<String> suites = new ArrayList<>();
        for (String name : given.text().split(",")) {
            // Go had names for these two before IANA did.
            String suite = name.strip().replaceFirst("_CHACHA20_POLY1305$", "$0_SHA256");
            if (known.contains(suite)) {
                suites.add(suite);
            } else if (WEAK.matcher(suite).matches()) {
                warnings.accept(given.say(suite + " is left out: this Java has turned it off as too weak"));
            } else {
                throw given.wrong(
                        "unknown cipher suite " + suite + "; did you mean " + Spelling.to(suite, known) + "?");
            }
        }
        if (suites.isEmpty()) {
            throw given.wrong("this Java has none of them; remove the setting to get all secure suites");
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
