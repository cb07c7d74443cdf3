package io.cairn.testkit;

import java.nio.file.Files;
import java.nio.file.Path;

/** The source tree in which the tests run. */
public final class Checkout {
    /** The directory that holds README.md. */
    public static final Path ROOT = find();

    private Checkout() {}

    private static Path find() {
        for (Path directory = Path.of("").toAbsolutePath(); directory != null; directory = directory.getParent()) {
            if (Files.exists(directory.resolve("statemachine/store/pom.xml"))) {
                return directory;
            }
        }
        throw new IllegalStateException("the working directory is not inside a checkout");
    }
}
