package io.cairn.server.etcd.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.cairn.api.error.ApiError;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.Requester;
import io.cairn.store.model.PasswordHash;
import io.grpc.StatusRuntimeException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class PasswordsTest {
    private static final int COST = 10;

    private final Passwords passwords = new Passwords(COST);

    @AfterEach
    void close() {
        passwords.close();
    }

    @Test
    void shouldHashWithSaltAndEtcdsCost() {
        PasswordHash hash = hash("pässword");
        assertTrue(
                hash.bytes().toString().startsWith("$2a$" + COST + "$"),
                hash.bytes().toString());
        assertTrue(verifies("pässword", hash));
        assertFalse(verifies("password", hash));
        assertNotEquals(hash, hash("pässword"));
    }

    @Test
    void shouldUseAll72BytesOfAPassword() {
        String longest = "x".repeat(71) + "y";
        PasswordHash hash = hash(longest);
        assertTrue(verifies(longest, hash));
        assertFalse(verifies("x".repeat(72), hash), "the last byte does not count");
        assertTrue(verifies("", hash("")));
        assertEquals(
                "UNKNOWN: bcrypt: password length exceeds 72 bytes",
                failure(passwords.hash(Requester.LOCAL, "x".repeat(73))).getMessage());
        assertEquals(
                "UNKNOWN: bcrypt: password length exceeds 72 bytes",
                failure(passwords.hash(Requester.LOCAL, "ä".repeat(37))).getMessage());
    }

    @Test
    void shouldMatchOnlyTheRightPassword() {
        PasswordHash hash = hash("right");
        assertTrue(matches("right", hash));
        assertFalse(matches("wrong", hash));
        assertFalse(matches("", hash));
        assertTrue(matches("", hash("")));
        assertFalse(matches("", PasswordHash.NONE), "an empty hash matches nothing");
        assertFalse(matches("", null));
        assertFalse(matches("right" + "x".repeat(72), hash));
    }

    /** Otherwise timing would reveal which user names exist. */
    @Test
    void shouldNotRevealUnknownUsersByTiming() {
        PasswordHash hash = hash("right");
        long known = Long.MAX_VALUE;
        long unknown = Long.MAX_VALUE;
        for (int i = 0; i < 10; i++) {
            known = Math.min(known, nanos(hash));
            unknown = Math.min(unknown, nanos(null));
        }
        assertTrue(unknown > known / 2, unknown + " ns instead of " + known);
    }

    private long nanos(@Nullable PasswordHash hash) {
        long start = System.nanoTime();
        matches("wrong", hash);
        return System.nanoTime() - start;
    }

    private boolean matches(String password, @Nullable PasswordHash hash) {
        return passwords
                .matches(Requester.LOCAL, "user", password, hash)
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    @Test
    void shouldLetAThousandLoginsWait() {
        try (Passwords cheap = new Passwords(4)) {
            PasswordHash hash = cheap.hash(Requester.LOCAL, "right")
                    .orTimeout(60, TimeUnit.SECONDS)
                    .join();
            List<CompletableFuture<Boolean>> logins = IntStream.range(0, 1000)
                    .mapToObj(port -> cheap.matches(connection(port), "root", "right", hash))
                    .toList();
            logins.forEach(
                    login -> assertTrue(login.orTimeout(120, TimeUnit.SECONDS).join()));
        }
    }

    @Test
    void shouldRejectOnlyTheAttackerWhenTheQueueIsFull() {
        PasswordHash hash = hash("right");
        CompletableFuture<Boolean> guess;
        int guesses = 0;
        do {
            guess = passwords.matches(connection(1), "root", "wrong", hash);
        } while (!guess.isCompletedExceptionally() && ++guesses < 2 * Passwords.WAITING_MAX);
        assertTrue(guess.isCompletedExceptionally(), guesses + " passwords wait");
        assertEquals(
                ApiError.TOO_MANY_REQUESTS.text(), failure(guess).getStatus().getDescription());
        // This login must not wait behind the queued guesses, which would take minutes to hash.
        assertTrue(passwords
                .matches(connection(2), "root", "right", hash)
                .orTimeout(30, TimeUnit.SECONDS)
                .join());
        assertTrue(verifies("new", hash("new")));
    }

    @Test
    void shouldNotHashForACancelledCall() {
        CompletableFuture<Boolean> login =
                passwords.matches(new Requester(ClientId.LOCAL, () -> true), "root", "", null);
        assertEquals(ApiError.TIMED_OUT.text(), failure(login).getStatus().getDescription());
    }

    private static Requester connection(int port) {
        return Requester.of(new ClientId.Connection(InetSocketAddress.createUnresolved("192.0.2.1", port)));
    }

    private PasswordHash hash(String password) {
        return passwords
                .hash(Requester.LOCAL, password)
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    private static boolean verifies(String password, PasswordHash hash) {
        return BCrypt.verifyer(BCrypt.Version.VERSION_2A, LongPasswordStrategies.none())
                .verify(password.getBytes(StandardCharsets.UTF_8), hash.bytes().unsafeArray())
                .verified;
    }

    private static StatusRuntimeException failure(CompletableFuture<?> future) {
        return (StatusRuntimeException)
                assertThrows(CompletionException.class, future::join).getCause();
    }
}
