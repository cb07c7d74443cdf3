package io.cairn.common;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds values that were written for a shell or a template, but arrived unprocessed. Properties files, service managers
 * and container runtimes all pass such text on, and it would name a new, empty directory.
 */
public final class Literals {
    private record Sign(Pattern pattern, String reason) {
        Sign(String regex, String reason) {
            this(Pattern.compile(regex), reason);
        }
    }

    private static final List<Sign> SIGNS = List.of(
            new Sign("\\p{Cntrl}", "it has a control character; in a properties file, write a backslash twice"),
            new Sign("(^|\\s)#|\\s(;|//)", "a comment would be part of the value; put it on a line of its own"),
            new Sign("^[\"'“‘]|[\"”]$", "the quotes would be part of the value; remove them"),
            new Sign("(^|=)~", "~ is not expanded here; write the full path"),
            new Sign("(^|[/=])\\$[A-Za-z_]|\\$[{(]|\\{\\{", "variables are not expanded here; write the value itself"),
            new Sign("^\\s|\\s$", "the white space around it would be part of the value; remove it"));

    private static final List<Sign> FILE_MARKS = List.of(
            new Sign("\\r\\n?\\z", "ends with a carriage return; save the file that sets it with LF line ends"),
            new Sign("\\n\\z", "ends with a line feed; remove it"),
            new Sign("\uFEFF", "has a byte order mark; save the file that sets it without one"));

    private Literals() {}

    /**
     * Returns which invisible part of a file was copied into the text, phrased to follow the name of an option or a
     * variable; empty if there is none. It never repeats the text, which may be a password.
     */
    public static Optional<String> fileMark(String text) {
        return firstReason(FILE_MARKS, text);
    }

    /** Returns why the text was probably not meant literally; empty if there is no reason to think so. */
    public static Optional<String> doubt(String text) {
        return firstReason(SIGNS, text);
    }

    private static Optional<String> firstReason(List<Sign> signs, String text) {
        return signs.stream()
                .filter(sign -> sign.pattern().matcher(text).find())
                .map(Sign::reason)
                .findFirst();
    }

    /** Like {@link #doubt}, but takes the part of the path that exists literally, because it may hold data. */
    public static Optional<String> doubtAboutPath(String path) {
        return doubt(path).flatMap(reason -> doubt(missingPart(path)));
    }

    private static String missingPart(String text) {
        try {
            Path path = Path.of(text);
            for (Path part = path; part != null; part = part.getParent()) {
                if (Files.exists(part)) {
                    return part.relativize(path).toString();
                }
            }
            return text;
        } catch (InvalidPathException e) {
            return text;
        }
    }
}
