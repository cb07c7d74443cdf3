package io.cairn.cli.command;

import static io.cairn.cli.text.CliException.badArguments;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The environment variables of the command line. */
record Variables(Map<String, String> environment) {
    /** The options whose default comes from a CAIRN_ variable. */
    private static final Set<String> WITH_VARIABLE = Set.of("--endpoints", "--user", "--cacert", "--cert", "--key");

    /** The global options of etcdctl that cairn does not have. */
    private static final List<String> ONLY_IN_ETCDCTL = List.of(
            "--auth-jwt-token",
            "--debug",
            "--discovery-srv",
            "--discovery-srv-name",
            "--insecure-discovery",
            "--insecure-transport",
            "--keepalive-time",
            "--keepalive-timeout",
            "--max-recv-bytes",
            "--max-request-bytes");

    private static final String CAIRN = "CAIRN_";
    private static final String ETCDCTL = "ETCDCTL_";

    /** Returns the value of the variable for an option such as {@code --user}, or an empty string. */
    String of(String option) {
        String name = name(CAIRN, option);
        String value = environment.getOrDefault(name, "");
        // The JVM has replaced the bytes that it could not decode.
        if (value.contains("\uFFFD")) {
            throw badArguments(name + " is not valid text in this locale; use UTF-8, and set LC_ALL=C.UTF-8");
        }
        Arguments.rejectFileMark(option, name, value);
        return value;
    }

    /**
     * Rejects the variables of etcdctl that nothing overrides. They may be meant for an etcd cluster or for this one, so
     * neither using nor ignoring them is safe.
     *
     * @param unset the global options that are not on the command line
     */
    void rejectThoseOfEtcdctl(List<String> unset) {
        List<String> problems = Stream.concat(unset.stream(), ONLY_IN_ETCDCTL.stream())
                .filter(option ->
                        !environment.getOrDefault(name(ETCDCTL, option), "").isBlank())
                .filter(option -> !isOverridden(option))
                .map(option -> name(ETCDCTL, option) + " is set, but cairn does not read it; " + remedy(option))
                .toList();
        if (!problems.isEmpty()) {
            throw badArguments(String.join("\n", problems));
        }
    }

    private boolean isOverridden(String option) {
        return WITH_VARIABLE.contains(option)
                && !environment.getOrDefault(name(CAIRN, option), "").isBlank();
    }

    private static String remedy(String option) {
        if (WITH_VARIABLE.contains(option)) {
            return "set " + name(CAIRN, option) + ", give " + option + ", or unset it";
        }
        return ONLY_IN_ETCDCTL.contains(option) ? "unset it" : "give " + option + ", or unset it";
    }

    private static String name(String prefix, String option) {
        return prefix + option.substring("--".length()).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /** Omits the values, which include passwords. */
    @Override
    public String toString() {
        return "the environment";
    }
}
