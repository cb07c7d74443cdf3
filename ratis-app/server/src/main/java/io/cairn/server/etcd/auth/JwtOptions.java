package io.cairn.server.etcd.auth;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code --auth-token=jwt,...}. At least one key file is set; neither is read here.
 *
 * @param method signing algorithm, as named in RFC 7518 and RFC 8037
 * @param privateKey PEM key or raw shared secret; if null, tokens are verified but not issued
 * @param publicKey PEM key; if null, derived from the private key
 * @param lifetime token lifetime, measured from login
 */
public record JwtOptions(
        String method, @Nullable Path privateKey, @Nullable Path publicKey, Duration lifetime) {

    /** Returns whether one secret both signs and verifies. */
    public boolean hasSharedSecret() {
        return method.startsWith("HS");
    }

    /** Returns the JDK name of the key pair's algorithm. */
    public String keyAlgorithm() {
        return switch (method.substring(0, 2)) {
            case "ES" -> "EC";
            case "Ed" -> "Ed25519";
            default -> "RSA";
        };
    }
}
