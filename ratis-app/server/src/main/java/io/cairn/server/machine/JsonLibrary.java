package io.cairn.server.machine;

import io.cairn.common.Bytes;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The peer's copy of cairn-json and Jackson, which is added to the jar of a state machine that uses these libraries. If
 * the state machine shared them with the peer instead, an upgrade of Cairn could change what old commands do.
 */
final class JsonLibrary {
    /** One class from each jar. The jar's other classes are in the package of that class, or below it. */
    private static final List<String> CLASSES = List.of(
            "io.cairn.json.RecordCodec",
            "tools.jackson.databind.ObjectMapper",
            "tools.jackson.core.JsonParser",
            "com.fasterxml.jackson.annotation.JsonTypeInfo");

    /** Matches how a class file refers to the library. */
    private static final Pattern REFERENCE = Pattern.compile("io/cairn/json/|tools/jackson/");

    private JsonLibrary() {}

    /** Returns the jars that this peer has, by the name of their class in {@link #CLASSES}. */
    static Map<String, Path> locations() throws IOException {
        Map<String, Path> found = new HashMap<>();
        for (String name : CLASSES) {
            try {
                found.put(name, location(Class.forName(name, false, JsonLibrary.class.getClassLoader())));
            } catch (ClassNotFoundException e) {
                // An embedding application need not have the library.
            }
        }
        return found;
    }

    /** Returns the jar or the directory that a class was loaded from. */
    static Path location(Class<?> type) throws IOException {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException | FileSystemNotFoundException | IllegalArgumentException e) {
            throw new IOException("cannot find the jar of " + type.getName() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the files of a state machine, together with the library's files if the state machine uses the library.
     * Skips any jar of the library that the state machine already includes. That may be another version with other classes.
     */
    static SortedMap<String, byte[]> addedTo(Map<String, byte[]> own) throws IOException {
        SortedMap<String, byte[]> all = new TreeMap<>(own);
        if (own.values().stream()
                .anyMatch(file -> REFERENCE
                        .matcher(new String(file, StandardCharsets.ISO_8859_1))
                        .find())) {
            for (Map.Entry<String, Path> jar : locations().entrySet()) {
                String path = MachineClassLoader.pathOf(jar.getKey());
                String directory = path.substring(0, path.lastIndexOf('/'));
                if (own.keySet().stream()
                        .noneMatch(file -> file.startsWith(directory + '/') && MachineJar.isClass(file))) {
                    copy(jar.getValue(), directory, all);
                }
            }
        }
        return all;
    }

    private static void copy(Path jar, String directory, Map<String, byte[]> into) throws IOException {
        if (Files.isDirectory(jar)) {
            try (Stream<Path> files = Files.walk(jar.resolve(directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    into.put(
                            jar.relativize(file).toString().replace(File.separatorChar, '/'), Files.readAllBytes(file));
                }
            }
        } else {
            MachineJar.unpack(Bytes.unsafeWrap(Files.readAllBytes(jar)))
                    .files()
                    .subMap(directory + '/', directory + (char) ('/' + 1))
                    .forEach(into::put);
        }
    }
}
