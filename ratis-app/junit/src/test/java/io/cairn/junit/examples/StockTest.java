package io.cairn.junit.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.Tuple;
import io.cairn.junit.MachineTester;
import io.cairn.statemachine.Rejection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StockTest {
    static final Path SOURCE = Path.of("src/test/java/io/cairn/junit/examples/Stock.java");

    @Test
    void shouldKeepTenantsApart() {
        try (MachineTester stock = MachineTester.of(Stock::new)) {
            stock.grantRole("ana", "acme");
            stock.grantRole("bo", "acme2");
            LongStream.rangeClosed(1, 11).forEach(item -> stock.submitAs("ana", new Stock.Add("acme", item, 1)));
            stock.submitAs("bo", new Stock.Add("acme2", 12, 1));

            assertEquals(
                    List.of(11L, 10L, 9L, 8L, 7L, 6L, 5L, 4L, 3L, 2L), stock.queryAs("ana", new Stock.Newest("acme")));
            assertEquals(
                    "FORBIDDEN: bo is not in acme",
                    assertThrows(Rejection.class, () -> stock.queryAs("bo", new Stock.Newest("acme")))
                            .reason());
            assertEquals(11, stock.submitAs("ana", new Stock.Clear("acme")));
            assertEquals(List.of(12L), stock.queryAs("bo", new Stock.Newest("acme2")));
        }
    }

    @Test
    void shouldBeginWithTheCodeOfAFile(@TempDir Path directory) throws IOException {
        Path released = Files.writeString(
                directory.resolve("Stock.java"), Files.readString(SOURCE).replace("+ count;", "+ count + 100;"));
        try (MachineTester stock = MachineTester.of(MachineTester.file(released))) {
            stock.grantRole("ana", "acme");
            stock.submitAs("ana", new Stock.Add("acme", 1, 1));
            stock.deploy(Stock::new);
            stock.submitAs("ana", new Stock.Add("acme", 1, 1));

            assertEquals(Optional.of(102L), stock.get(Stock.COUNTS, Tuple.of("acme", 1)));
        }
    }
}
