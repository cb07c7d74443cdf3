package io.cairn.store.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.store.machine.Submit;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.ChangePassword;
import io.cairn.store.users.EnableAuth;
import org.junit.jupiter.api.Test;

class CommandTextTest {
    private static final String SECRET = "$2a$10$secret";

    @Test
    void shouldLeaveOutHashesAndKeys() {
        PasswordHash hash = new PasswordHash(Bytes.utf8(SECRET));
        assertEquals("add-user ana", new AddUser("ana", false, hash).describe());
        assertEquals("change-password ana", new ChangePassword("ana", hash).describe());
        assertEquals("enable-auth", new EnableAuth(new TokenKey(Bytes.utf8(SECRET))).describe());
    }

    @Test
    void shouldShowAWholeCommandOnOneLine() {
        assertEquals("submit --idempotency-key=k a\\x0ab", new Submit(Bytes.utf8("a\nb"), "k").describe());
        assertEquals("submit " + "x".repeat(1000), new Submit(Bytes.utf8("x".repeat(1000))).describe());
    }
}
