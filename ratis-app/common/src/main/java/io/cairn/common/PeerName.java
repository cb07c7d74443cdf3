package io.cairn.common;

import java.util.Optional;
import java.util.regex.Pattern;

/** The rule for the name of a peer. A name becomes a directory and a part of NAME=URL lists, so it has no separators. */
public final class PeerName {
    /** Allows the full length of a host name, since members are often named after their machines. */
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,252}");

    private PeerName() {}

    /** Returns why no peer can start with this name; empty if the name is valid. */
    public static Optional<String> problem(String name) {
        return FORM.matcher(name).matches()
                ? Optional.empty()
                : Optional.of("'" + name + "' is not a name; use up to 253 letters, digits, '.', '_' and '-'");
    }
}
