package io.cairn.server.etcd.auth;

import io.cairn.common.concurrent.Clock;
import io.cairn.server.budget.TenantShares;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Tenant;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AuthView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The default kind of token, which consists of a timestamp, the user name and a signature. The signature covers the
 * timestamp, the user name and the password hash. Any peer can therefore verify another peer's token, and a password
 * change invalidates it. A token expires a fixed time after its last use on this peer. Thread-safe.
 */
public final class SimpleTokens implements Tokens {
    private static final String ALGORITHM = "HmacSHA256";
    private static final char SEPARATOR = '.';

    /**
     * The maximum number of tokens that this peer tracks. Tokens beyond this limit, or beyond their user's share of it,
     * are not renewed by use. Each entry costs a few hundred bytes.
     */
    private static final int REMEMBERED_MAX = 100_000;

    /** A token that was used on this peer. */
    private static final class Session {
        private final TokenKey key;
        private final Principal principal;
        private volatile long usedNanos;

        private Session(TokenKey key, Principal principal, long usedNanos) {
            this.key = key;
            this.principal = principal;
            this.usedNanos = usedNanos;
        }

        private Tenant tenant() {
            return Tenant.user(principal.user());
        }
    }

    private final ConcurrentMap<String, Session> sessions = new ConcurrentHashMap<>();
    private final TenantShares shares = new TenantShares(REMEMBERED_MAX);
    private final Duration lifetime;
    private final Clock clock;
    private final AtomicLong sweptNanos;

    /**
     * @param lifetime the time for which a token stays valid after its last use
     * @param clock a clock whose wall time must be roughly in sync across peers
     */
    public SimpleTokens(Duration lifetime, Clock clock) {
        this.lifetime = lifetime;
        this.clock = clock;
        this.sweptNanos = new AtomicLong(clock.nanoTime());
    }

    @Override
    public String issue(TokenKey key, String user, PasswordHash password, long authRevision) {
        byte[] name = user.getBytes(StandardCharsets.UTF_8);
        byte[] claims = ByteBuffer.allocate(Long.BYTES + name.length)
                .putLong(clock.currentTimeMillis())
                .put(name)
                .array();
        Base64.Encoder text = Base64.getUrlEncoder().withoutPadding();
        return text.encodeToString(claims) + SEPARATOR + text.encodeToString(signature(key, claims, password));
    }

    @Override
    public @Nullable Principal identify(String token, TokenKey key, AuthView auth) {
        long now = clock.nanoTime();
        Session session = sessions.get(token);
        if (session != null && session.key.equals(key)) {
            if (now - session.usedNanos > lifetime.toNanos()) {
                return null;
            }
            session.usedNanos = now;
            return session.principal;
        }
        Principal principal = verify(token, key, auth);
        if (principal != null) {
            remember(token, new Session(key, principal, now));
        }
        return principal;
    }

    private @Nullable Principal verify(String token, TokenKey key, AuthView auth) {
        int separator = token.indexOf(SEPARATOR);
        byte[] claims = decoded(token, 0, separator);
        byte[] signature = decoded(token, separator + 1, token.length());
        if (claims == null || signature == null || claims.length <= Long.BYTES) {
            return null;
        }
        String user = new String(claims, Long.BYTES, claims.length - Long.BYTES, StandardCharsets.UTF_8);
        PasswordHash password = auth.passwordOf(user);
        if (password == null
                || password.equals(PasswordHash.NONE)
                || !MessageDigest.isEqual(signature, signature(key, claims, password))) {
            return null;
        }
        long age = clock.currentTimeMillis() - ByteBuffer.wrap(claims).getLong();
        // The issuing peer's clock may be ahead.
        return Math.abs(age) <= lifetime.toMillis() ? new Principal(user, password.id()) : null;
    }

    private static byte @Nullable [] decoded(String token, int from, int to) {
        if (from > to) {
            return null;
        }
        try {
            return Base64.getUrlDecoder().decode(token.substring(from, to));
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    private static byte[] signature(TokenKey key, byte[] claims, PasswordHash password) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.bytes().unsafeArray(), ALGORITHM));
            mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, claims.length));
            mac.update(claims);
            return mac.doFinal(password.bytes().unsafeArray());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    private void remember(String token, Session session) {
        long swept = sweptNanos.get();
        if (session.usedNanos - swept > lifetime.toNanos() && sweptNanos.compareAndSet(swept, session.usedNanos)) {
            sessions.forEach((text, old) -> {
                if (session.usedNanos - old.usedNanos > lifetime.toNanos() && sessions.remove(text, old)) {
                    shares.release(old.tenant(), 1);
                }
            });
        }
        if (shares.tryAcquire(session.tenant(), 1)) {
            Session replaced = sessions.put(token, session);
            if (replaced != null) {
                shares.release(replaced.tenant(), 1);
            }
        }
    }
}
