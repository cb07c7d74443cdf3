package io.cairn.server.etcd.auth;

import io.cairn.common.concurrent.Clock;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AuthView;
import io.cairn.tls.Pem;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwa.AlgorithmFactoryFactory;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * JSON Web Tokens (RFC 7519) with etcd's claims, so that etcd, Cairn and anyone else with the key accept each other's
 * tokens. As in etcd, a token is not renewed by use, and is invalidated by any change to users or roles.
 */
final class JwtTokens implements Tokens {
    private static final String USER = "username";
    private static final String AUTH_REVISION = "revision";
    private static final Status VERIFY_ONLY =
            Status.UNKNOWN.withDescription("auth: token signing attempted with verify-only key");

    /**
     * The maximum length of a token, which bounds the parsing work that an unauthenticated client can cause. A token
     * signed with a 4096-bit RSA key has about 800 characters.
     */
    static final int TOKEN_MAX_CHARS = 4096;

    /**
     * The maximum number of cached verification results. They are cached because checking a signature takes far longer
     * than serving a request. A full cache takes about 10 MB.
     */
    private static final int VERIFIED_MAX = 10_000;

    private record Claims(String user, long authRevision, long endMillis) {}

    private final ConcurrentMap<String, Claims> verified = new ConcurrentHashMap<>();
    private final JwtOptions options;
    private final JwtKeys keys;
    private final Clock clock;

    JwtTokens(JwtOptions options, Clock clock) throws IOException {
        this.options = options;
        this.keys = JwtKeys.read(options);
        this.clock = clock;
    }

    @Override
    public void requireLogins() {
        if (keys.signing() == null) {
            throw VERIFY_ONLY.asRuntimeException();
        }
    }

    @Override
    public String issue(TokenKey key, String user, PasswordHash password, long authRevision) {
        requireLogins();
        JwtClaims claims = new JwtClaims();
        claims.setClaim(USER, user);
        claims.setClaim(AUTH_REVISION, authRevision);
        claims.setExpirationTime(NumericDate.fromMilliseconds(
                clock.currentTimeMillis() + options.lifetime().toMillis()));
        JsonWebSignature token = new JsonWebSignature();
        token.setAlgorithmHeaderValue(options.method());
        token.setHeader("typ", "JWT");
        token.setPayload(claims.toJson());
        token.setKey(keys.signing());
        try {
            return token.getCompactSerialization();
        } catch (JoseException e) {
            throw new IllegalStateException("the key was checked at startup", e);
        }
    }

    @Override
    public @Nullable Principal identify(String token, TokenKey key, AuthView auth) {
        if (verified.size() >= VERIFIED_MAX) {
            verified.clear();
        }
        Claims claims = token.length() > TOKEN_MAX_CHARS ? null : verified.computeIfAbsent(token, this::verify);
        if (claims == null
                || claims.endMillis() <= clock.currentTimeMillis()
                || claims.authRevision() < auth.revision()) {
            return null;
        }
        // The principal includes the password's ID, so that a password change also cancels open watches and rejects
        // in-flight writes.
        PasswordHash password = auth.passwordOf(claims.user());
        return password == null ? null : new Principal(claims.user(), password.id());
    }

    private @Nullable Claims verify(String token) {
        try {
            return claims(new JwtConsumerBuilder()
                    .setJwsAlgorithmConstraints(ConstraintType.PERMIT, options.method())
                    .setVerificationKey(keys.verifying())
                    .setEvaluationTime(NumericDate.fromMilliseconds(clock.currentTimeMillis()))
                    .setSkipDefaultAudienceValidation()
                    .build()
                    .processToClaims(token));
        } catch (InvalidJwtException | MalformedClaimException invalid) {
            return null;
        }
    }

    private static @Nullable Claims claims(JwtClaims all) throws MalformedClaimException {
        if (all.getClaimValue(USER) instanceof String user
                && all.getClaimValue(AUTH_REVISION) instanceof Number revision) {
            NumericDate end = all.getExpirationTime();
            return new Claims(user, revision.longValue(), end == null ? Long.MAX_VALUE : end.getValueInMillis());
        }
        return null;
    }

    /**
     * The keys of {@link JwtTokens}.
     *
     * @param signing the signing key, or null if another application signs the tokens
     */
    record JwtKeys(@Nullable Key signing, Key verifying) {
        /** @throws IOException with a one-line message for the operator */
        static JwtKeys read(JwtOptions options) throws IOException {
            try {
                JwtKeys keys = options.hasSharedSecret() ? secret(options) : pair(options);
                AlgorithmFactoryFactory.getInstance()
                        .getJwsAlgorithmFactory()
                        .getAlgorithm(options.method())
                        .validateVerificationKey(keys.verifying());
                return keys;
            } catch (IOException | JoseException e) {
                throw new IOException("the keys of --auth-token cannot be used: " + e.getMessage(), e);
            }
        }

        private static JwtKeys secret(JwtOptions options) throws IOException {
            Key secret = new HmacKey(
                    content(Objects.requireNonNull(options.privateKey(), "a shared secret is a private key")));
            return new JwtKeys(secret, secret);
        }

        private static JwtKeys pair(JwtOptions options) throws IOException {
            Key given = options.publicKey() == null
                    ? null
                    : Pem.publicKey(content(options.publicKey()), options.keyAlgorithm());
            if (options.privateKey() == null) {
                return new JwtKeys(null, Objects.requireNonNull(given, "the options name at least one key"));
            }
            KeyPair pair = Pem.keyPair(content(options.privateKey()), options.keyAlgorithm());
            if (given != null && !given.equals(pair.getPublic())) {
                throw new IOException("public and private keys don't match");
            }
            return new JwtKeys(pair.getPrivate(), pair.getPublic());
        }

        private static byte[] content(Path file) throws IOException {
            if (!Files.isReadable(file) || Files.size(file) == 0) {
                throw new IOException(file + " is missing, empty or unreadable");
            }
            return Files.readAllBytes(file);
        }
    }
}
