package io.cairn.chaos.cluster;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** Packages {@link JournalMachine} as a user would. Its source would cost every start of a peer a compilation. */
public final class JournalJar {
    static final String FLAG = "--state-machine=";

    private JournalJar() {}

    /** Writes the jar into the directory, and returns the flag with which a peer loads it. */
    public static String write(Path directory) throws IOException {
        Path file = directory.resolve("journal.jar");
        String classFile = JournalMachine.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file));
                InputStream code = requireNonNull(JournalMachine.class.getResourceAsStream("/" + classFile))) {
            jar.putNextEntry(new JarEntry(classFile));
            code.transferTo(jar);
        }
        return FLAG + file;
    }
}
