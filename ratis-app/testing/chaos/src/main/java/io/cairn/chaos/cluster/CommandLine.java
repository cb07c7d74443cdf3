package io.cairn.chaos.cluster;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cairn.testkit.Shell;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs {@code scripts/cairn} of the build under test. Thread-safe. */
public final class CommandLine {
    private final Path script;
    private final List<String> tlsFlags;

    /** A command ended with an error. */
    public static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Failed(String message) {
            super(message);
        }
    }

    CommandLine(Path home, List<String> tlsFlags) {
        this.script = home.resolve("scripts/cairn");
        this.tlsFlags = List.copyOf(tlsFlags);
    }

    /**
     * Runs a command and returns its output, including that on standard error.
     *
     * @param command its words, such as "backup restore"
     */
    public String run(String command, List<?> arguments) {
        String line = quoted(script) + " " + command + " "
                + arguments.stream().map(CommandLine::quoted).collect(Collectors.joining(" "));
        Shell.Result ended = Shell.tryRun(line);
        if (!ended.succeeded()) {
            throw new Failed(line + " ended with " + ended.exitCode() + ": " + ended.output());
        }
        return ended.output();
    }

    /** Runs a command against a peer, as the root user, and returns the object that it prints. */
    public JsonObject json(PeerUnderTest peer, String command, Object argument) {
        List<Object> arguments = new ArrayList<>(tlsFlags);
        arguments.addAll(List.of("--endpoints=" + peer.address().clientUrl(), "--write-out=json", argument));
        String output = run(command, arguments);
        return JsonParser.parseString(output.substring(output.indexOf('{'), output.lastIndexOf('}') + 1))
                .getAsJsonObject();
    }

    private static String quoted(Object word) {
        return "'" + word.toString().replace("'", "'\\''") + "'";
    }
}
