package io.cairn.chaos.cluster;

import com.google.gson.JsonElement;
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

    /** Thrown when a command exits with an error. */
    public static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Failed(String message) {
            super(message);
        }
    }

    /**
     * A finding of {@code cairn doctor}.
     *
     * @param member the member's name, or empty if the finding concerns the cluster
     * @param rule the identifier of the cause, or empty if the finding or the build has no such identifier
     */
    public record Diagnosis(String member, String rule, String problem) {}

    CommandLine(Path home, List<String> tlsFlags) {
        this.script = home.resolve("scripts/cairn");
        this.tlsFlags = List.copyOf(tlsFlags);
    }

    /**
     * Runs a command and returns its output, including that on standard error.
     *
     * @param command the words of the command, such as "backup restore"
     */
    public String run(String command, List<?> arguments) {
        String line = line(command, arguments);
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

    /** Runs {@code cairn doctor} against these peers, as the root user. */
    public List<Diagnosis> doctor(List<PeerUnderTest> peers) {
        List<String> arguments = new ArrayList<>(tlsFlags);
        arguments.add("--write-out=json");
        arguments.add(peers.stream()
                .map(peer -> peer.address().clientUrl())
                .collect(Collectors.joining(",", "--endpoints=", "")));
        // The exit code is 1 both for findings and for errors.
        String output = Shell.tryRun(line("doctor", arguments)).output();
        if (!output.startsWith("[")) {
            return List.of(new Diagnosis("", "", "doctor failed: " + output));
        }
        return JsonParser.parseString(output).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(json -> new Diagnosis(text(json, "member"), text(json, "rule"), text(json, "problem")))
                .toList();
    }

    private static String text(JsonObject json, String field) {
        return json.has(field) ? json.get(field).getAsString() : "";
    }

    private String line(String command, List<?> arguments) {
        return quoted(script) + " " + command + " "
                + arguments.stream().map(CommandLine::quoted).collect(Collectors.joining(" "));
    }

    private static String quoted(Object word) {
        return "'" + word.toString().replace("'", "'\\''") + "'";
    }
}
