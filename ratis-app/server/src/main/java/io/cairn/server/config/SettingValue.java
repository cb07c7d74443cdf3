package io.cairn.server.config;

import io.cairn.common.Booleans;
import io.cairn.common.Literals;
import io.cairn.common.PeerName;
import io.cairn.common.Printable;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A setting with its raw value and its origin, which is the place where the value was set. Every message about the
 * setting begins with its flag, its value and its origin.
 */
record SettingValue(Setting setting, String text, String origin) {
    static final String DEFAULT = "default";

    /** Returns whether the setting was left unset. */
    boolean isDefault() {
        return origin.equals(DEFAULT);
    }

    boolean differsFromDefault() {
        return setting.isSwitch()
                ? !Booleans.parse(text).equals(Booleans.parse(setting.defaultText()))
                : !text.equals(setting.defaultText());
    }

    ConfigException invalid(String reason) {
        return new ConfigException(message(reason));
    }

    /** Formats a message about this setting for the operator. */
    String message(String what) {
        return Printable.word(setting.flag() + "=" + text + " (" + origin + "): " + what);
    }

    /** Returns a copy with different text, such as a substring. */
    SettingValue with(String other) {
        return new SettingValue(setting, other, origin);
    }

    /** Returns true for {@code yes} and false for {@code no}; rejects any other value. */
    boolean isFirst(String yes, String no) throws ConfigException {
        if (!text.equals(yes) && !text.equals(no)) {
            throw invalid("must be " + yes + " or " + no);
        }
        return text.equals(yes);
    }

    boolean isTrue() throws ConfigException {
        return Booleans.parse(text).orElseThrow(() -> invalid("must be true or false"));
    }

    /** Rejects a value that was probably not meant as it reads. */
    void requireLiteral() throws ConfigException {
        // The JVM replaces the bytes of arguments and variables that it cannot decode.
        if (text.contains("\uFFFD")) {
            throw invalid("is not valid text in this locale; use UTF-8, and set LC_ALL=C.UTF-8");
        }
        Optional<String> doubt = setting.isPath() ? Literals.doubtAboutPath(text) : Literals.doubt(text);
        if (doubt.isPresent()) {
            throw invalid(doubt.get());
        }
    }

    /**
     * Parses a comma-separated list. The list may be empty, but a blank entry, for example from an unset variable, is
     * an error.
     */
    Set<String> names() throws ConfigException {
        Set<String> names = new LinkedHashSet<>();
        for (String name : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            if (name.isBlank()) {
                throw invalid("a name is missing");
            }
            names.add(name.strip());
        }
        return names;
    }

    String peerName(String name) throws ConfigException {
        Optional<String> problem = PeerName.problem(name);
        if (problem.isPresent()) {
            throw invalid(problem.get());
        }
        return name;
    }

    /** Returns the value as a path, or null if it is empty. */
    @Nullable
    Path optionalPath() throws ConfigException {
        return text.isEmpty() ? null : path();
    }

    Path path() throws ConfigException {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw invalid("not a path: " + e.getReason());
        }
    }
}
