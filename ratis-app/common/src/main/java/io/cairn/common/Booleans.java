package io.cairn.common;

import java.util.Locale;
import java.util.Optional;

/** Parses the truth values of flags, files and variables. */
public final class Booleans {
    private Booleans() {}

    /** Accepts Go's spellings, as etcd does, and those of YAML, in any letter case. Returns empty for any other text. */
    public static Optional<Boolean> parse(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "t", "1", "yes", "on" -> Optional.of(true);
            case "false", "f", "0", "no", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
