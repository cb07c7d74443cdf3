package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.cli.text.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each of these inputs is rejected before the command connects. */
class TxnInputTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ~put a 1~~                    | The input ends before the empty line after the failure requests
        ~~put a 1~~put b 2~~          | line 5 follows the three sections
        ver("a") > "0" && ver("b") > "0"~~~~ | text follows the value
        ~put a "hello~~~              | a quote is not closed
        ~put a~~~                     | put command needs 1 argument
        ~put a 1~put b~~~             | in line 3, among the success requests
        ~~get a --limt=1~~            | --limt=1
        ~del "a"b~~~                  | text follows a closing quote
        ver("a") = "x"~~~~            | in line 1, among the compares
        ~put a 1~~~put b 2            | line 5 follows the three sections
        ~put name M\u00fcller~~~ | line 2 of standard input is not valid UTF-8
        """)
    void shouldNameTheCause(String lines, String cause) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream errors = new PrintStream(err, true, StandardCharsets.UTF_8);
        byte[] input = lines.replace("~", "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(3, Cairn.run(new Console(new ByteArrayInputStream(input), errors, errors), "txn"));
        assertThat(err.toString(StandardCharsets.UTF_8)).contains(cause);
    }
}
