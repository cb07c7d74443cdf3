package io.cairn.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.cli.text.CliException;
import io.cairn.client.Compare;
import io.cairn.client.Compare.Relation;
import io.cairn.common.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class TxnParserTest {
    private static final int[] LETTERS =
            "ab1 \t\"'`\\()=-\u0007\b\f\n\u00fc\uD83D\uDE00".codePoints().toArray();
    private static final List<String> PIECES = List.of(
            "put",
            "get",
            "del",
            "mod",
            "val",
            "lease",
            "(",
            ")",
            " ",
            " ",
            " ",
            "\"",
            "\"a\"",
            "\"1\"",
            "'",
            "`",
            "\\",
            "\\x",
            "\\u",
            "\\U",
            "\\1",
            "=",
            "!=",
            "a",
            "9",
            "--",
            "--prefix",
            "--limit=",
            "--rev=",
            "--lease=",
            "--order=",
            "--sort-by=",
            "-");

    private final Random random = new Random(Long.getLong("cairn.seed", 1));

    private String text() {
        int[] letters = random.ints(random.nextInt(8), 0, LETTERS.length)
                .map(i -> LETTERS[i])
                .toArray();
        return new String(letters, 0, letters.length);
    }

    /** Writes each character in one of the ways that Go allows. */
    private String literal(String text) {
        return text.codePoints().mapToObj(this::spelling).collect(Collectors.joining("", "\"", "\""));
    }

    private String spelling(int letter) {
        byte[] bytes = Character.toString(letter).getBytes(StandardCharsets.UTF_8);
        int escape = "\"\\\u0007\b\f\n\t".indexOf(letter);
        return switch (random.nextInt(4)) {
            case 0 -> HexFormat.of().withPrefix("\\x").formatHex(bytes);
            case 1 -> "\\U" + HexFormat.of().toHexDigits(letter);
            default -> escape < 0 ? Character.toString(letter) : "\\" + "\"\\abfnt".charAt(escape);
        };
    }

    @Test
    void shouldReadAnyQuotedWords() {
        for (int i = 0; i < 2000; i++) {
            List<String> words =
                    Stream.generate(this::text).limit(random.nextInt(4)).toList();
            String line = words.stream().map(this::literal).collect(Collectors.joining(" \t"));
            assertEquals(words, TxnParser.words(line), line);
        }
    }

    @Test
    void shouldReadAnyComparisonButNothingAfterIt() {
        for (int i = 0; i < 2000; i++) {
            String key = "k" + text();
            String value = text();
            String line = "val(" + literal(key) + ") != " + literal(value);
            assertThat(TxnParser.condition(line))
                    .as(line)
                    .usingRecursiveComparison()
                    .isEqualTo(Compare.value(Bytes.utf8(key), Relation.NOT_EQUAL, Bytes.utf8(value)));
            assertThrows(CliException.class, () -> TxnParser.condition(line + text() + "x"), line);
        }
    }

    @Test
    void shouldRejectASignInAnEscape() {
        assertThrows(CliException.class, () -> TxnParser.words("\"\\x+1\""));
    }

    @Test
    void shouldAcceptTheSwitchesOfTheCommandLine() {
        assertThat(TxnParser.operation("del a --prefix=1"))
                .usingRecursiveComparison()
                .isEqualTo(TxnParser.operation("del a --prefix"));
    }

    @Test
    void shouldParseOrRejectAnyLine() {
        int parsed = 0;
        for (int i = 0; i < 3000; i++) {
            String rest = random.ints(random.nextInt(6), 0, PIECES.size())
                    .mapToObj(PIECES::get)
                    .collect(Collectors.joining());
            parsed += parses(PIECES.get(random.nextInt(3)) + " " + rest, TxnParser::operation);
            parsed += parses(PIECES.get(3 + random.nextInt(3)) + "(\"a\") = " + rest, TxnParser::condition);
        }
        assertThat(parsed).isBetween(100, 5000);
    }

    private static int parses(String line, Consumer<String> parser) {
        try {
            parser.accept(line);
            return 1;
        } catch (CliException rejected) {
            return 0;
        } catch (RuntimeException e) {
            throw new AssertionError(line, e);
        }
    }
}
