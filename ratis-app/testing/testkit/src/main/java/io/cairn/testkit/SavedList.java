package io.cairn.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * A list of what the releases promise to keep, with one entry per line. A section such as {@code [1.0.0]} lists the
 * entries that this version added. The section {@code [exceptions]} repeats the entries that were deliberately removed.
 * Each paragraph of that section must begin with a comment that gives the reason.
 */
public final class SavedList {
    /** The directory of the lists. */
    public static final Path DIRECTORY = Checkout.ROOT.resolve("scripts/dev/test/stability");

    private final Path file;
    private final Set<String> released = new TreeSet<>();
    private final Set<String> exceptions = new TreeSet<>();

    private SavedList(Path file) {
        this.file = file;
    }

    /** Reads {@code NAME.txt} from {@link #DIRECTORY}. */
    public static SavedList read(String name) throws IOException {
        SavedList list = new SavedList(DIRECTORY.resolve(name + ".txt"));
        boolean inExceptions = false;
        boolean hasReason = false;
        for (String line : Files.readAllLines(list.file)) {
            if (line.startsWith("[")) {
                inExceptions = line.equals("[exceptions]");
                hasReason = false;
            } else if (line.isEmpty() || line.startsWith("#")) {
                hasReason = !line.isEmpty();
            } else if (!inExceptions) {
                list.released.add(line);
            } else if (hasReason) {
                list.exceptions.add(line);
            } else {
                throw new AssertionError(list.file + " gives no reason for the exception " + line);
            }
        }
        return list;
    }

    /** Fails if this build lacks a listed entry that is not an exception, or has an entry that is not listed. */
    public void assertMatches(Collection<String> actual) {
        failUnlessEmpty(compareWithExceptions(without(released, actual))
                + paragraph(
                        "These entries are new. Add them to the section of the next release",
                        without(actual, released)));
    }

    /** Fails unless the given incompatible changes are exactly the exceptions. */
    public void assertExceptionsAre(Collection<String> incompatible) {
        failUnlessEmpty(compareWithExceptions(incompatible));
    }

    private String compareWithExceptions(Collection<String> incompatible) {
        return paragraph(
                        "These parts of a release were removed or changed. Restore them, or add an exception with a reason",
                        without(incompatible, exceptions))
                + paragraph("These exceptions are not needed. Delete them", without(exceptions, incompatible));
    }

    private void failUnlessEmpty(String problems) {
        if (!problems.isEmpty()) {
            throw new AssertionError("This build does not match " + Checkout.ROOT.relativize(file) + ".\n" + problems);
        }
    }

    private static String paragraph(String advice, Set<String> entries) {
        return entries.isEmpty() ? "" : advice + ":\n" + String.join("\n", entries) + "\n";
    }

    private static NavigableSet<String> without(Collection<String> all, Collection<String> excluded) {
        NavigableSet<String> rest = new TreeSet<>(all);
        excluded.forEach(rest::remove);
        return rest;
    }
}
