package io.cairn.cli;

import io.cairn.cli.command.BooleanFlags;
import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.common.GoDuration;
import io.cairn.common.Version;
import io.cairn.tools.PointInTime;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The top-level command {@code cairn}, which lists all subcommands and runs the chosen subcommand. */
@Command(
        name = "cairn",
        description = "Command-line client and administration tool for Cairn",
        mixinStandardHelpOptions = true,
        abbreviateSynopsis = true,
        versionProvider = Cairn.VersionCommand.class,
        scope = CommandLine.ScopeType.INHERIT)
public final class Cairn extends CommandGroup implements CliCommand.Root {
    /** How long DNS results are cached. It is shorter than the restart of a peer. */
    private static final String NAME_CACHE_SECONDS = "1";

    @Mixin
    private final GlobalOptions globals;

    private final Console console;

    Cairn(Console console, Map<String, String> environment) {
        this.globals = new GlobalOptions(environment);
        this.console = console;
    }

    /**
     * Runs one command and exits with its exit code. Uses {@link System#exit} rather than halting, so that shutdown
     * hooks can finish, for example releasing a lock.
     */
    public static void main(String[] args) {
        configureProcess();
        System.exit(run(Console.ofProcess(), args));
    }

    /** Applies the settings that are global to the JVM. Call it once, before the first command. */
    static void configureProcess() {
        shortenNameCache();
        silenceLogging();
        // A state machine may print to System.out during a replay. Keep that text out of the command's output. The
        // console is unaffected, because it does not use System.out.
        System.setOut(System.err);
    }

    /** Runs one command and returns its exit code. */
    static int run(Console console, String... args) {
        return run(console, System.getenv(), args);
    }

    static int run(Console console, Map<String, String> environment, String... args) {
        // The JVM replaces argument bytes that it cannot decode with U+FFFD, which would corrupt a key or record.
        if (Arrays.stream(args).anyMatch(argument -> argument.contains("\uFFFD"))) {
            console.error(
                    "Error: an argument is not valid text in this locale; set LC_ALL=C.UTF-8, or pass binary data on"
                            + " standard input");
            console.flush();
            return ExitCode.BAD_ARGS;
        }
        ErrorHandler errors = new ErrorHandler(console);
        CommandLine command = commandLine(console, environment, Subcommands.neededFor(args))
                .setOut(new PrintWriter(console.out(), false, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(console.err(), false, StandardCharsets.UTF_8))
                .setAbbreviatedOptionsAllowed(false)
                // Records, commands and values may begin with @.
                .setExpandAtFiles(false)
                .setParameterExceptionHandler(errors)
                .setExecutionExceptionHandler(errors);
        HelpLayout.apply(command);
        try {
            int exitCode = command.execute(BooleanFlags.normalized(command, args));
            command.getOut().flush();
            return flushOutput(console, exitCode);
        } finally {
            command.getErr().flush();
            console.flush();
        }
    }

    static CommandLine commandLine(Console console, Map<String, String> environment, List<Class<?>> subcommands) {
        CommandLine root = new CommandLine(new Cairn(console, environment));
        subcommands.forEach(root::addSubcommand);
        return root.registerConverter(Duration.class, Cairn::duration)
                .registerConverter(PointInTime.class, Cairn::pointInTime);
    }

    /** Flushes the output and returns the final exit code. A command whose output was lost counts as failed. */
    private static int flushOutput(Console console, int exitCode) {
        try {
            console.deliver();
            return exitCode;
        } catch (CliException lost) {
            if (exitCode != ExitCode.OK) {
                return exitCode;
            }
            console.error("Error: " + lost.getMessage());
            return lost.exitCode();
        }
    }

    @Override
    public GlobalOptions globals() {
        return globals;
    }

    @Override
    public Console console() {
        return console;
    }

    /**
     * Lets long-running commands follow a peer to a new address. By default, the JVM and gRPC each cache an address for
     * 30 s.
     */
    private static void shortenNameCache() {
        Security.setProperty("networkaddress.cache.ttl", NAME_CACHE_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", NAME_CACHE_SECONDS);
        System.setProperty("networkaddress.cache.ttl", NAME_CACHE_SECONDS);
    }

    private static Duration duration(String text) {
        try {
            return GoDuration.parse(text);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    private static PointInTime pointInTime(String text) {
        try {
            return PointInTime.parse(text, Clock.system(ZoneId.systemDefault()));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /**
     * Silences library logging, because commands report errors themselves. Uses the JDK's logging, which starts
     * fastest.
     */
    private static void silenceLogging() {
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        Logger.getLogger("").setLevel(Level.SEVERE);
    }

    @Command(name = "version", description = "Prints the version")
    static final class VersionCommand implements Runnable, IVersionProvider {
        /** The version of the etcd API that the command line uses. */
        private static final String API = "3.7";

        @ParentCommand
        private @Nullable Cairn cairn;

        @Override
        public void run() {
            for (String line : getVersion()) {
                Objects.requireNonNull(cairn).console.line(line);
            }
        }

        @Override
        public String[] getVersion() {
            return new String[] {"cairn version: " + Version.current(), "API version: " + API};
        }
    }

    @Command(
            name = "completion",
            description = {"Generates a shell completion script", "", "Example:", "  source <(cairn completion bash)"})
    static final class Completion implements Runnable {
        @Parameters(paramLabel = "bash|zsh", description = "shell to generate the script for")
        private Shell shell = Shell.bash;

        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it before it calls anything
        private CommandSpec spec;

        /** The supported shells, in lower case as the user types them. */
        enum Shell {
            bash,
            zsh
        }

        @Override
        public void run() {
            Console console = ((Cairn) spec.root().userObject()).console;
            if (shell == Shell.zsh) {
                console.line("autoload -U +X compinit && compinit; autoload -U +X bashcompinit && bashcompinit");
            }
            console.line(AutoComplete.bash("cairn", spec.root().commandLine()));
        }
    }
}
