package io.cairn.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserTextTest {
    @Test
    void shouldDecodeUtf8WithOrWithoutAByteOrderMark() {
        assertEquals("M\u00fcller", Utf8.decode("\uFEFFM\u00fcller".getBytes(StandardCharsets.UTF_8), "a.txt"));
        assertEquals("\uFFFD", Utf8.decode("\uFFFD".getBytes(StandardCharsets.UTF_8), "a.txt"));
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1,3", "UTF-16,1"})
    void shouldNameTheLineThatIsNotUtf8(String encoding, int line) {
        byte[] bytes = "a\r\n\nM\u00fcller\n".getBytes(Charset.forName(encoding));
        assertEquals(
                "line " + line + " of a.txt is not valid UTF-8; convert it to UTF-8",
                assertThrows(IllegalArgumentException.class, () -> Utf8.decode(bytes, "a.txt"))
                        .getMessage());
    }

    @ParameterizedTest
    @CsvSource({"TRUE,true", "t,true", "1,true", "Yes,true", "False,false", "0,false", "off,false", "maybe,"})
    void shouldParseTruthValues(String text, Boolean value) {
        assertEquals(Optional.ofNullable(value), Booleans.parse(text));
    }

    @Test
    void shouldEscapeControlCharacters() {
        assertEquals("a\\u001b[2J\\u000a\\u009b\u00fc", Printable.word("a\u001b[2J\n\u009b\u00fc"));
        assertEquals("\\u000d\n\t\\u202e", Printable.text("\r\n\t\u202e"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldQuoteAnyTextAsOneWordOfTheShell(boolean inQuotes) throws IOException {
        Random random = new Random(1);
        String letters = "a1 '\"$`\\;&|*?~#!(){}<>=-\n";
        List<String> words = Stream.generate(() -> random.ints(random.nextInt(6), 0, letters.length())
                        .mapToObj(i -> letters.substring(i, i + 1))
                        .collect(Collectors.joining()))
                .limit(500)
                .toList();
        Process shell = new ProcessBuilder(
                        "sh",
                        "-c",
                        "printf '%s/' "
                                + words.stream()
                                        .map(word -> inQuotes ? ShellWord.inQuotes(word) : ShellWord.of(word))
                                        .collect(Collectors.joining(" ")))
                .start();
        assertEquals(
                String.join("/", words) + "/",
                new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }
}
