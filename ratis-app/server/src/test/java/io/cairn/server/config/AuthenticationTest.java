package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.server.etcd.auth.Authentication;
import io.cairn.server.etcd.auth.JwtOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AuthenticationTest {
    private static Authentication read(String... flags) throws ConfigException {
        return PeerConfigReader.read(flags, Map.of(), warning -> {}).api().authentication();
    }

    /** A bare number means seconds, as in etcd. */
    @Test
    void shouldHaveEtcdsDefaults() throws Exception {
        assertEquals(new Authentication(Duration.ofMinutes(5), 10, null), read());
        assertEquals(
                new Authentication(Duration.ofSeconds(90), 4, null), read("--auth-token-ttl=90", "--bcrypt-cost=4"));
        assertEquals(new Authentication(Duration.ofHours(1), 10, null), read("--auth-token-ttl=1h"));
    }

    @Test
    void shouldRejectInvalidValues() {
        for (String flag : new String[] {
            "--auth-token=other",
            "--auth-token=jwt,priv-key=k",
            "--auth-token=jwt,sign-method=none,priv-key=k",
            "--auth-token=jwt,sign-method=RS256",
            "--auth-token=jwt,sign-method=HS256,pub-key=k",
            "--auth-token=jwt,sign-method=RS256,priv-key=k,ttl=5",
            "--auth-token=jwt,sign-method",
            "--auth-token-ttl=1ms",
            "--auth-token-ttl=long",
            "--bcrypt-cost=3",
            "--bcrypt-cost=32"
        }) {
            String message =
                    assertThrows(ConfigException.class, () -> read(flag)).getMessage();
            assertTrue(message.contains(flag.substring(2, flag.indexOf('='))), message);
        }
    }

    @Test
    void shouldReadTheOptionsOfJwt() throws Exception {
        assertEquals(
                new JwtOptions("ES256", Path.of("a.key"), Path.of("a.pub"), Duration.ofSeconds(90)),
                read("--auth-token=jwt,pub-key=a.pub,priv-key=a.key,sign-method=ES256,ttl=1m30s")
                        .jwt());
        assertEquals(
                new JwtOptions("EdDSA", null, Path.of("a.pub"), Duration.ofMinutes(5)),
                read("--auth-token=jwt,pub-key=a.pub,sign-method=EdDSA,colour=red")
                        .jwt());
    }
}
