package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A Ratis upgrade uses the workarounds in docs/internals/ratis.md as a checklist, so the list must match the code. */
class WorkaroundListTest {
    private static final Path MODULES = Path.of("..");
    private static final Path PAGE = Path.of("..", "..", "docs", "internals", "ratis.md");
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    @Test
    void shouldNameOnlyExistingClassesAndTests() throws IOException {
        Set<String> sources = new HashSet<>(sourcesOf(MODULES.resolve("testing/explorer")));
        sources.addAll(sourcesOf(MODULES.resolve("testing/system")));
        try (DirectoryStream<Path> modules = Files.newDirectoryStream(MODULES)) {
            for (Path module : modules) {
                sources.addAll(sourcesOf(module));
            }
        }
        List<String> rows = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| `"))
                .toList();
        assertTrue(rows.size() > 10, rows::toString);
        List<String> missing = rows.stream()
                .flatMap(row -> NAME.matcher(row).results().map(MatchResult::group))
                .map(name -> name.replace("`", "") + ".java")
                .filter(file -> !sources.contains(file))
                .toList();
        assertEquals(List.of(), missing);
    }

    private static Set<String> sourcesOf(Path module) throws IOException {
        Path directory = module.resolve("src");
        if (!Files.isDirectory(directory)) {
            return Set.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        }
    }
}
