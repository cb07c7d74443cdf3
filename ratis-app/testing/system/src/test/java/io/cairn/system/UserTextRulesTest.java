package io.cairn.system;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Rules for users' text that hold in all sources, so that a new command or reader is covered automatically. */
class UserTextRulesTest {
    private static final Pattern SPLIT_LITERAL = Pattern.compile("\"\\s*\\+\\s*\"");

    /** Matches the end of a suggested command or flag, and the expression that follows it. */
    private static final Pattern ARGUMENT =
            Pattern.compile("(?:[`\":] ?cairn [a-z][a-z -]*[a-z] |--[a-z-]+=)\"\\s*\\+\\s*([\\w.()]+)");

    /** The expressions that are quoted, or that yield a number, a time or a fixed word. */
    private static final Pattern SAFE = Pattern.compile(
            "(ShellWord\\.of|Long\\.toHexString|GoDuration\\.format|\\w+\\.abbreviate|shown)\\(.*|.*([Rr]evision|time|directories).*|(action|id|missingEntries|\\(source\\.isPrefix.*|\\(changes\\.get.*)\\)*");

    private static final Pattern LENIENT_DECODING =
            Pattern.compile("(new (String|InputStreamReader)\\([^;]*|toString\\([\\w.]*)UTF_8\\)");

    /** The classes that decode without a check, and why that is safe. */
    private static final Map<String, String> MAY_DECODE_LENIENTLY = Map.ofEntries(
            entry("BoltFile.java", "the names of etcd's buckets"),
            entry("ByteReader.java", "text that Cairn has encoded"),
            entry("Bytes.java", "its contract shows invalid bytes as U+FFFD"),
            entry("CheckedText.java", "a checksum covers the text"),
            entry("CommandLoop.java", "only the scripts write its input"),
            entry("DeadLetter.java", "text that Cairn has encoded"),
            entry("DroppedComponents.java", "JSON that a codec has encoded"),
            entry("ErrorTrailers.java", "a message for people"),
            entry("MachineBodies.java", "output, not input"),
            entry("MachineJar.java", "a class name that Cairn has encoded"),
            entry("PeerConnection.java", "a message for people"),
            entry("SimpleTokens.java", "a signature covers the text"),
            entry("SnapshotReader.java", "names that etcd has accepted as protobuf strings"),
            entry("SurvivingDirectory.java", "a message for people"));

    private static final Pattern RAW_STREAM =
            Pattern.compile("(console(\\(\\))?\\s*\\.(in|out|err|bytes)\\(|System\\.(in|out|err)\\b)");

    /** The classes of the command line that bypass the escaping and the error messages of its console, and why. */
    private static final Map<String, String> MAY_USE_RAW_STREAMS = Map.of(
            "Cairn.java", "help texts",
            "CommandLoop.java", "only the scripts write its input",
            "Console.java", "it owns the streams",
            "ErrorHandler.java", "the stack trace of a bug",
            "InputLines.java", "it decodes strictly",
            "KvText.java", "keys and values, as etcdctl prints them",
            "ProgressLine.java", "it escapes the text, and moves the cursor",
            "ReadCommand.java", "the values of records",
            "TopCommand.java", "it clears the screen");

    @Test
    void shouldReadAndPrintOnlyThroughTheConsole() throws IOException {
        Set<String> raw = new TreeSet<>();
        for (Path file : TidyTest.sources("src/main/java", ".java")) {
            if (Checkout.ROOT.relativize(file).startsWith("ratis-app/cli")
                    && RAW_STREAM.matcher(Files.readString(file)).find()) {
                raw.add(file.getFileName().toString());
            }
        }
        assertEquals(new TreeSet<>(MAY_USE_RAW_STREAMS.keySet()), raw, "use Console.line, error, read or readAll");
    }

    private static Map<String, String> productSources() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Path file : TidyTest.sources("src/main/java", ".java")) {
            if (!Checkout.ROOT.relativize(file).startsWith("ratis-app/testing")) {
                sources.merge(file.getFileName().toString(), Files.readString(file), String::concat);
            }
        }
        return sources;
    }

    @Test
    void shouldQuoteEveryArgumentOfASuggestedCommand() throws IOException {
        List<String> unquoted = new ArrayList<>();
        productSources()
                .forEach((name, source) -> ARGUMENT.matcher(
                                SPLIT_LITERAL.matcher(source).replaceAll(""))
                        .results()
                        .filter(found -> !SAFE.matcher(found.group(1)).matches())
                        .forEach(found -> unquoted.add(name + ": " + found.group(1))));
        assertEquals(List.of(), unquoted, "use ShellWord.of");
    }

    @Test
    void shouldDecodeUsersBytesOnlyStrictly() throws IOException {
        Map<String, String> sources = productSources();
        sources.values().removeIf(LENIENT_DECODING.asPredicate().negate());
        assertEquals(new TreeSet<>(MAY_DECODE_LENIENTLY.keySet()), sources.keySet(), "use Utf8.decode");
    }
}
