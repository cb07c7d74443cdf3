package io.cairn.server.config;

import java.util.regex.Pattern;

/** Validates peer names. They are used as directory names and in NAME=URL lists, so separators are not allowed. */
final class Names {
    /** Allows the full length of a host name, since members are often named after their machines. */
    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,252}");

    private Names() {}

    static String checked(SettingValue given, String name) throws ConfigException {
        if (!VALID.matcher(name).matches()) {
            throw given.invalid("'" + name + "' is not a name; use up to 253 letters, digits, '.', '_' and '-'");
        }
        return name;
    }
}
