package io.cairn.chaos.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class FaultsTest {
    @Test
    void shouldListEveryFaultInTheTableOfAlerts() throws IOException {
        String page = Files.readString(Checkout.ROOT.resolve("docs/reference/alerts.md"));

        assertEquals(
                List.of(),
                Faults.names().stream()
                        .filter(name -> !page.contains("`" + name.replaceFirst("^(far|code)-.*", "$1-*") + "`"))
                        .toList());
    }
}
