package io.cairn.server.config;

import io.cairn.common.HostPort;
import io.cairn.tls.endpoint.TlsFiles;
import io.cairn.tls.endpoint.TlsFiles.AllowedCertificates;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the TLS settings of a port take effect. As in etcd, only an https URL enables TLS. A setting that restricts
 * who may connect is rejected if it would not do so, because the operator believes that the port is protected. An unused
 * certificate only causes a warning, because it promises no restriction.
 *
 * @param hasLogin whether callers can prove their identity without a certificate. If not, TLS must check them
 */
record TlsEffect(
        Setting urls, Setting authorities, boolean hasLogin, List<Setting> certificates, List<Setting> restrictions) {
    static final TlsEffect CLIENT_PORT = new TlsEffect(
            Setting.LISTEN_CLIENT_URLS,
            Setting.TRUSTED_CA_FILE,
            true,
            List.of(Setting.CERT_FILE, Setting.AUTO_TLS),
            List.of(
                    Setting.TRUSTED_CA_FILE,
                    Setting.CLIENT_CERT_AUTH,
                    Setting.CLIENT_CERT_ALLOWED_HOSTNAME,
                    Setting.CLIENT_CRL_FILE));

    static final TlsEffect PEER_PORT = new TlsEffect(
            Setting.LISTEN_PEER_URLS,
            Setting.PEER_TRUSTED_CA_FILE,
            false,
            List.of(Setting.PEER_CERT_FILE),
            List.of(
                    Setting.PEER_TRUSTED_CA_FILE,
                    Setting.PEER_CLIENT_CERT_AUTH,
                    Setting.PEER_CERT_ALLOWED_CN,
                    Setting.PEER_CERT_ALLOWED_HOSTNAME,
                    Setting.PEER_CRL_FILE));

    /**
     * Checks a port that the peer opens.
     *
     * @param files the port's TLS files; null if it has no https URL
     */
    void check(LayeredSettings layers, List<HostPort> listen, @Nullable TlsFiles files) throws ConfigException {
        List<SettingValue> restricting = changed(layers, restrictions);
        if (files == null) {
            String unused = "has no effect: " + urls.flag() + " has no https:// URL";
            if (!restricting.isEmpty()) {
                throw restricting.get(0).invalid(unused + "; add one, or remove this setting");
            }
            changed(layers, certificates).forEach(given -> layers.warn(given.message(unused)));
        } else if (!restricting.isEmpty() || !hasLogin) {
            requireKnownCallers(layers.get(authorities), files);
            requireNoBypass(restricting.get(0), listen);
        }
    }

    private static void requireKnownCallers(SettingValue authorities, TlsFiles files) throws ConfigException {
        if (!files.requiresCertificate()) {
            throw authorities.invalid(
                    "must be set: without it no certificate is requested, and every caller is accepted");
        }
        if (files.authorities() == null && files.allowed().equals(AllowedCertificates.ANY)) {
            throw authorities.invalid("must be set: without it every certificate of a public CA is accepted");
        }
    }

    /** A plaintext URL on loopback is allowed, because it is the usual way to serve the tools on the same host. */
    private void requireNoBypass(SettingValue restriction, List<HostPort> listen) throws ConfigException {
        for (HostPort url : listen) {
            if (!url.secure() && !url.loopback()) {
                throw restriction.invalid("has no effect on " + url.url()
                        + ", which other machines can reach; remove that URL from " + urls.flag()
                        + ", or remove this setting");
            }
        }
    }

    private static List<SettingValue> changed(LayeredSettings layers, List<Setting> settings) {
        return settings.stream()
                .map(layers::get)
                .filter(SettingValue::differsFromDefault)
                .toList();
    }
}
