package io.cairn.cli.command;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Options of all commands, given before or after the command name. Names and defaults are those of etcdctl. */
public final class GlobalOptions {
    private static final String DEFAULT_ENDPOINT = "127.0.0.1:2379";
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The request timeout of unattended commands. The first request also loads the network libraries, which can take
     * more than 5 s on a busy machine.
     */
    private static final Duration UNATTENDED_COMMAND_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration UNATTENDED_DIAL_TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = "--endpoints",
            scope = ScopeType.INHERIT,
            split = ",",
            paramLabel = "HOST:PORT",
            description = "comma-separated client endpoints (default: $CAIRN_ENDPOINTS, or " + DEFAULT_ENDPOINT + ")")
    private List<String> endpoints = new ArrayList<>();

    @Option(
            names = {"-w", "--write-out"},
            scope = ScopeType.INHERIT,
            defaultValue = "simple",
            paramLabel = "FORMAT",
            description = "output format: simple, table or json (default: simple)")
    private String writeOut = "simple";

    @Option(names = "--hex", scope = ScopeType.INHERIT, description = "print keys and values as hexadecimal")
    private boolean hex;

    @Option(
            names = "--command-timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "DURATION",
            description = "timeout for each request (default: 5s, or 30s when saving backups)")
    private @Nullable Duration commandTimeout;

    @Option(
            names = "--dial-timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "DURATION",
            description = "timeout for connecting to an endpoint (default: 2s, or 10s when saving backups)")
    private @Nullable Duration dialTimeout;

    @Option(
            names = "--user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME[:PASSWORD]",
            description = "user to authenticate as (default: $CAIRN_USER)")
    private @Nullable String user;

    @Option(
            names = "--password",
            scope = ScopeType.INHERIT,
            paramLabel = "PASSWORD",
            description = "password for --user. With this option, the user name may contain a colon (default: prompt"
                    + " for the password)")
    private @Nullable String password;

    @Option(
            names = "--cacert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "verify servers with this CA bundle (PEM), and enable TLS (default: $CAIRN_CACERT)")
    private @Nullable String authorities;

    @Option(
            names = "--cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "client certificate (PEM) (default: $CAIRN_CERT)")
    private @Nullable String certificate;

    @Option(
            names = "--key",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "private key (PEM) of --cert (default: $CAIRN_KEY)")
    private @Nullable String key;

    @Option(
            names = "--insecure-skip-tls-verify",
            scope = ScopeType.INHERIT,
            description = "use TLS without verifying the server's certificate (for testing only)")
    private boolean insecureSkipVerify;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it before it calls anything
    private CommandSpec root;

    private final Variables variables;

    public GlobalOptions(Map<String, String> environment) {
        this.variables = new Variables(environment);
    }

    public List<String> endpoints() {
        variables.rejectThoseOfEtcdctl(unset());
        if (!endpoints.isEmpty()) {
            return endpoints;
        }
        String variable = variables.of("--endpoints");
        return variable.isBlank() ? List.of(DEFAULT_ENDPOINT) : List.of(variable.split(","));
    }

    /** Returns the names of the global options that are not on the command line. */
    private List<String> unset() {
        List<String> unset = new ArrayList<>();
        root.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .forEach(option -> unset.add(option.longestName()));
        for (ArgSpec given : Arguments.given(root)) {
            if (given instanceof OptionSpec option) {
                unset.remove(option.longestName());
            }
        }
        return unset;
    }

    public Format format() {
        return Format.parse(writeOut);
    }

    boolean hex() {
        return hex;
    }

    public Duration commandTimeout() {
        return commandTimeoutOr(COMMAND_TIMEOUT);
    }

    /** Returns {@code --command-timeout}, or the given timeout if that option is not set. */
    public Duration commandTimeoutOr(Duration otherwise) {
        return Objects.requireNonNullElse(commandTimeout, otherwise);
    }

    /** Returns the connection settings from the options and the environment. */
    public ClusterAccess access() {
        return new ClusterAccess(
                endpoints(),
                given(user, "--user"),
                password,
                given(authorities, "--cacert"),
                given(certificate, "--cert"),
                given(key, "--key"),
                insecureSkipVerify);
    }

    /** Connects to the cluster of this command. */
    public CairnClient connect() {
        return connect(access());
    }

    /** Connects to the given cluster with the timeouts of this command. */
    public CairnClient connect(ClusterAccess access) {
        return access.connect(commandTimeout(), Objects.requireNonNullElse(dialTimeout, DIAL_TIMEOUT));
    }

    /** Connects with a client that retries writes in a session, for writes that the user could not safely repeat. */
    public CairnClient connectExactlyOnce() {
        return access().connect(commandTimeout(), Objects.requireNonNullElse(dialTimeout, DIAL_TIMEOUT), true);
    }

    /** Connects with longer default timeouts, for unattended commands. */
    public CairnClient connectUnattended() {
        return access().connect(
                        Objects.requireNonNullElse(commandTimeout, UNATTENDED_COMMAND_TIMEOUT),
                        Objects.requireNonNullElse(dialTimeout, UNATTENDED_DIAL_TIMEOUT));
    }

    private String given(@Nullable String value, String option) {
        return value != null ? value : variables.of(option);
    }

    /** Values of {@code --write-out}. */
    public enum Format {
        SIMPLE,
        TABLE,
        JSON;

        static Format parse(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "simple" -> SIMPLE;
                case "table" -> TABLE;
                case "json" -> JSON;
                default -> throw new CliException(ExitCode.BAD_FEATURE, "unsupported output format");
            };
        }
    }
}
