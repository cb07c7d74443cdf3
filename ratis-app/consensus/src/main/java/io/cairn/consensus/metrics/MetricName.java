package io.cairn.consensus.metrics;

/**
 * Builds and parses the names of metrics in a Dropwizard registry. Dropwizard has no labels, so the name includes the
 * labels in Prometheus syntax and can be exported verbatim.
 */
public final class MetricName {
    private MetricName() {}

    /**
     * Returns {@code name{label="value",…}}.
     *
     * @param labels alternating names and values; the names must be valid in Prometheus, and the values may hold
     *     anything
     */
    public static String of(String name, String... labels) {
        if (labels.length == 0) {
            return name;
        }
        if (labels.length % 2 != 0) {
            throw new IllegalArgumentException("a label of " + name + " has no value");
        }
        StringBuilder full = new StringBuilder(name).append('{');
        for (int i = 0; i < labels.length; i += 2) {
            full.append(i == 0 ? "" : ",").append(labels[i]).append("=\"");
            full.append(escaped(labels[i + 1])).append('"');
        }
        return full.append('}').toString();
    }

    /** Returns the part before the labels, sanitized for Prometheus. */
    public static String family(String name) {
        int brace = name.indexOf('{');
        return sanitized(brace < 0 ? name : name.substring(0, brace));
    }

    /** The labels without braces; empty when there are none. */
    public static String labels(String name) {
        int brace = name.indexOf('{');
        return brace < 0 ? "" : name.substring(brace + 1, name.length() - 1);
    }

    private static String sanitized(String name) {
        StringBuilder clean = new StringBuilder(name.length());
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean letter = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_';
            boolean digit = c >= '0' && c <= '9';
            if (digit && i == 0) {
                clean.append('_');
            }
            clean.append(letter || digit ? c : '_');
        }
        return clean.toString();
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
