package io.cairn.common;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;

/** Identifies this build of Cairn. */
public final class Version {
    private static final String RESOURCE = "version.properties";
    /**
     * The length of the abbreviated commit hash. It is fixed, because git's default depends on the size of the clone.
     */
    private static final int COMMIT_DIGITS = 10;

    private Version() {}

    /**
     * Returns the release with the commit as SemVer build metadata, such as {@code 1.1.0+1a2b3c4d5e}. The suffix {@code
     * .dirty} marks uncommitted changes. Returns only the release if the commit is unknown.
     */
    public static String current() {
        try (InputStream in = Version.class.getResourceAsStream(RESOURCE)) {
            Properties build = new Properties();
            build.load(Objects.requireNonNull(in, RESOURCE));
            return of(build);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String of(Properties build) {
        String release = Objects.requireNonNull(build.getProperty("version"));
        String dirty = Boolean.parseBoolean(build.getProperty("dirty")) ? ".dirty" : "";
        return Stream.of(build.getProperty("commit", ""), build.getProperty("archivedCommit", ""))
                .filter(commit -> commit.matches("\\p{XDigit}{40,}"))
                .map(commit -> release + "+" + commit.substring(0, COMMIT_DIGITS) + dirty)
                .findFirst()
                .orElse(release);
    }
}
