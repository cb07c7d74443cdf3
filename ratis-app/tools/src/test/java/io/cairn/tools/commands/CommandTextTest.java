package io.cairn.tools.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.store.command.AuthCommand;
import io.cairn.store.command.Operation;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.TokenKey;
import org.junit.jupiter.api.Test;

class CommandTextTest {
    private static final String SECRET = "$2a$10$secret";

    @Test
    void shouldLeaveOutHashesAndKeys() {
        PasswordHash hash = new PasswordHash(Bytes.utf8(SECRET));
        assertEquals("add-user ana", CommandText.of(new AuthCommand.AddUser("ana", false, hash)));
        assertEquals("change-password ana", CommandText.of(new AuthCommand.ChangePassword("ana", hash)));
        assertEquals("enable-auth", CommandText.of(new AuthCommand.EnableAuth(new TokenKey(Bytes.utf8(SECRET)))));
    }

    @Test
    void shouldKeepACommandOnOneShortLine() {
        assertEquals(
                "submit --idempotency-key=k a\\x0ab", CommandText.of(new Operation.Submit(Bytes.utf8("a\nb"), "k")));
        assertTrue(CommandText.of(new Operation.Submit(Bytes.utf8("x".repeat(1000))))
                .endsWith("x... (1000 bytes)"));
    }
}
