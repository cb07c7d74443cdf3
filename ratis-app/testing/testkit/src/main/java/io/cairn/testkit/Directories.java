package io.cairn.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Helpers for inspecting and changing a peer's files. A running peer may delete files concurrently. */
public final class Directories {
    private Directories() {}

    public static List<Path> files(Path directory) {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        } catch (UncheckedIOException | IOException e) {
            if (e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException) {
                return Files.exists(directory) ? files(directory) : List.of();
            }
            throw new AssertionError(e);
        }
    }

    public static Path make(Path directory) {
        try {
            return Files.createDirectories(directory);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    public static long bytes(Path directory) {
        // The length of a file that was deleted meanwhile is 0.
        return files(directory).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    public static void delete(Path directory) {
        Await.until(directory + " is deleted", () -> {
            try (Stream<Path> all = Files.walk(directory)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            } catch (UncheckedIOException | NoSuchFileException | DirectoryNotEmptyException changedMeanwhile) {
                return !Files.exists(directory);
            }
            return !Files.exists(directory);
        });
    }

    /** Lists the paths in the directory, including itself, on which group or others have any permission. */
    public static List<Path> openToOthers(Path directory) throws IOException {
        List<Path> open = new ArrayList<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList()) {
                if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(path))
                        .endsWith("------")) {
                    open.add(path);
                }
            }
        }
        return open;
    }
}
