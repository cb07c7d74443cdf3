package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The differences that the comparison tolerates must match the documented list. */
class DifferencesTest {
    /** Table rows whose first column is a name. Rows for requests that crash etcd start with inline code instead. */
    private static final Pattern ROW = Pattern.compile("^\\| ([a-z0-9]+(?:-[a-z0-9]+)+) \\|", Pattern.MULTILINE);

    @Test
    void shouldDocumentEveryDifference() throws IOException {
        String page = Files.readString(Checkout.ROOT.resolve("docs/reference/etcd-differences.md"));
        List<String> documented =
                ROW.matcher(page).results().map(r -> r.group(1)).sorted().toList();
        List<String> allowed =
                Arrays.stream(Difference.values()).map(Difference::row).sorted().toList();
        assertEquals(allowed, documented);
    }
}
