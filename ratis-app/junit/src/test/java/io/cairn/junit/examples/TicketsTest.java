package io.cairn.junit.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.junit.MachineTester;
import io.cairn.statemachine.Rejection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class TicketsTest {
    @Test
    void shouldSellEachTicketOnce() {
        try (MachineTester tickets = MachineTester.of(Tickets::new)) {
            for (int ticket = 1; ticket <= 100; ticket++) {
                assertEquals("ticket " + ticket, tickets.submit("opera"));
            }
            assertThrows(Rejection.class, () -> tickets.submit("opera"));
            assertEquals(100, tickets.log("sales").size());
        }
    }

    @Test
    void shouldBeShownInTheReadme() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/cairn/junit/examples/Tickets.java"));
        assertTrue(Files.readString(Path.of("../../README.md"))
                .contains(source.substring(source.indexOf("public final class"))));
    }
}
