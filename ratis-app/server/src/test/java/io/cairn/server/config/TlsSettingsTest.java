package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A setting that restricts who may connect takes effect, or the peer does not start. */
final class TlsSettingsTest {
    private static final String CLIENT_TLS = "--listen-client-urls=https://h:1 --cert-file=c --key-file=k";
    private static final String PEER_TLS = "--listen-peer-urls=https://h:2 --peer-cert-file=c --peer-key-file=k";

    private final List<String> warnings = new ArrayList<>();

    private void read(String flags) throws ConfigException {
        PeerConfigReader.read(flags.split(" "), Map.of(), warnings::add);
    }

    private void assertRejected(String flags, String setting, String reason) {
        String message = String.valueOf(
                assertThrows(ConfigException.class, () -> read(flags)).getMessage());
        assertTrue(message.startsWith(setting) && message.contains(reason), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--client-cert-auth=true",
                "--trusted-ca-file=ca",
                "--client-cert-allowed-hostname=h",
                "--client-crl-file=crl",
                "--peer-client-cert-auth=true",
                "--peer-trusted-ca-file=ca",
                "--peer-cert-allowed-cn=n",
                "--peer-cert-allowed-hostname=h",
                "--peer-crl-file=crl"
            })
    void shouldRejectARestrictionOnAPortWithoutTls(String flag) {
        assertRejected(flag, flag, "has no https:// URL");
    }

    @Test
    void shouldRejectARestrictionThatOtherMachinesCanAvoid() {
        assertRejected(
                CLIENT_TLS + " --trusted-ca-file=ca --listen-client-urls=https://h:1,http://10.0.0.1:3",
                "--trusted-ca-file=ca",
                "http://10.0.0.1:3");
    }

    @ParameterizedTest
    @CsvSource({
        PEER_TLS + ", --peer-trusted-ca-file=",
        PEER_TLS + " --peer-client-cert-auth, --peer-trusted-ca-file=",
        CLIENT_TLS + " --client-cert-auth, --trusted-ca-file=",
        CLIENT_TLS + " --client-crl-file=crl, --trusted-ca-file="
    })
    void shouldRequireACaWhereStrangersWouldPass(String flags, String missing) {
        assertRejected(flags, missing, "must be set");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                CLIENT_TLS,
                CLIENT_TLS + " --trusted-ca-file=ca --listen-client-urls=https://h:1,http://127.0.0.1:3",
                CLIENT_TLS + " --listen-client-urls=https://h:1,http://10.0.0.1:3",
                PEER_TLS + " --peer-trusted-ca-file=ca",
                PEER_TLS + " --peer-client-cert-auth --peer-cert-allowed-hostname=h",
                "--client-cert-auth=false"
            })
    void shouldAcceptSettingsThatTakeEffect(String flags) throws ConfigException {
        read(flags);
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldOnlyWarnOfAnUnusedCertificate() throws ConfigException {
        read("--cert-file=c");
        assertEquals(
                List.of(
                        "--cert-file=c (from the command line): has no effect: --listen-client-urls has no https:// URL"),
                warnings);
    }

    @Test
    void shouldAcceptRestrictionsOnPortsThatStayClosed() throws ConfigException {
        String[] flags = {"--trusted-ca-file=ca", "--peer-trusted-ca-file=ca"};
        PeerConfig config = PeerConfigReader.readEmbedded(flags, warnings::add, directory -> Optional.empty());
        assertEquals(List.of(), config.api().clients().listen());
    }
}
