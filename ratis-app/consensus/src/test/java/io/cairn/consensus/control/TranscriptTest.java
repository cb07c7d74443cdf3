package io.cairn.consensus.control;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.cairn.consensus.simulation.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the transcripts in {@code src/test/resources/transcripts}. A line is a comment, a command, or indented output of
 * the preceding command. With {@code -Dcairn.transcripts.rewrite}, the files get the actual output instead.
 */
@ExtendWith(QuietLog.class)
@Tag("thorough")
class TranscriptTest {
    static List<Path> transcripts() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/transcripts"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void shouldPrintWhatTheTranscriptShows(Path file) throws IOException {
        Commands commands = new Commands(1);
        List<String> expected = Files.readAllLines(file);
        List<String> actual = new ArrayList<>();
        for (String line : expected) {
            if (!line.startsWith(" ")) {
                actual.add(line);
            }
            if (!line.isEmpty() && Character.isLetter(line.charAt(0))) {
                commands.run(line).forEach(printed -> actual.add("    " + printed));
            }
        }
        if (Boolean.getBoolean("cairn.transcripts.rewrite")) {
            Files.write(file, actual);
        }
        assertLinesMatch(expected, actual, file.toString());
    }
}
