package io.cairn.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ByteSizeTest {
    @ParameterizedTest
    @CsvSource({
        "1024,1024",
        "7 B,7",
        "64MiB,67108864",
        "64mib,67108864",
        "8Gi,8589934592",
        "1.5GiB,1610612736",
        "1GB,1000000000",
        "2.5 kB,2500"
    })
    void shouldParseTheUsualSpellings(String text, long bytes) {
        assertEquals(bytes, ByteSize.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "8G", "1.5", "1,5GB", "-1", "GiB", "1GiB 1"})
    void shouldRejectWhatIsAmbiguous(String text) {
        assertThrows(IllegalArgumentException.class, () -> ByteSize.parse(text));
    }

    @Test
    void shouldNotOverflow() {
        assertThrows(ArithmeticException.class, () -> ByteSize.parse("8EiB"));
    }

    @Test
    void shouldParseWhatItPrintsUpToTheRounding() {
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            long bytes = random.nextLong() >>> (2 + random.nextInt(62));
            assertEquals((double) bytes, (double) ByteSize.parse(ByteSize.format(bytes)), 0.06 * (double) bytes);
        }
    }

    @Test
    void shouldOfferBothMeaningsOfABareLetter() {
        assertEquals(
                "ambiguous; write 8GiB for powers of 1024, or 8GB for powers of 1000",
                assertThrows(IllegalArgumentException.class, () -> ByteSize.parse("8g"))
                        .getMessage());
    }
}
