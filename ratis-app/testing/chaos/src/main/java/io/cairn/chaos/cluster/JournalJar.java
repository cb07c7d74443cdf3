package io.cairn.chaos.cluster;

import static java.util.Objects.requireNonNull;

import io.cairn.common.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/**
 * Packages {@link JournalMachine} in a jar, as a user would. With a source file, each peer would have to compile the
 * class at every startup.
 */
public final class JournalJar {
    static final String FLAG = "--state-machine=";

    private JournalJar() {}

    /** Writes the jar into the directory, and returns the flag with which a peer loads it. */
    public static String write(Path directory) throws IOException {
        Path file = directory.resolve("journal.jar");
        write(file, false);
        return FLAG + file;
    }

    /** Replaces the jar that the flag names. A strict build of {@link JournalMachine} rejects cancel commands. */
    public static void replace(String flag, boolean strict) {
        try {
            write(Path.of(flag.substring(FLAG.length())), strict);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path file, boolean strict) throws IOException {
        String classFile = JournalMachine.class.getName().replace('.', '/') + ".class";
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes);
                InputStream code = requireNonNull(JournalMachine.class.getResourceAsStream("/" + classFile))) {
            jar.putNextEntry(new JarEntry(classFile));
            code.transferTo(jar);
            if (strict) {
                jar.putNextEntry(new JarEntry(JournalMachine.STRICT));
            }
        }
        DurableFiles.replace(file, ".tmp", bytes.toByteArray());
    }
}
