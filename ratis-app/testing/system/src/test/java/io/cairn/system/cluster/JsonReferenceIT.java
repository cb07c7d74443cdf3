package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.cairn.cli.CliInProcess;
import io.cairn.testkit.Await;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands in the JSON tables of docs/reference/cli.md, and compares the form and the outermost fields. */
class JsonReferenceIT {
    private static final Pattern ROW = Pattern.compile("\\| `([^`]+)`[^|]*\\| (.*) \\|");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /** These commands need a second member or cluster, an etcd, an archive, or a stalled or suspended state machine. */
    private static final Set<String> NOT_RUN = Set.of(
            "leader transfer",
            "member",
            "member reset",
            "member … --plan",
            "machine skip",
            "machine resume",
            "machine replay",
            "commands --offline",
            "migrate",
            "backup take-over");

    private static final String NEW_MEMBER = " --initial-cluster=r=http://127.0.0.1:2380 --name=r --data-dir=";
    private static final String MACHINE = """
            import io.cairn.common.Bytes;
            import io.cairn.statemachine.*;

            public class Notes implements StateMachine {
                public Bytes apply(Bytes note, Transaction transaction) {
                    transaction.put(note, note);
                    transaction.schedule(note, transaction.time().plusSeconds(3600));
                    return note;
                }

                public Bytes query(Bytes note, Keys keys) {
                    return keys.get(note);
                }
            }
            """;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final SoftAssertions checks = new SoftAssertions();
    private final Map<String, String> rows = new HashMap<>();
    private final Set<String> checked = new TreeSet<>(NOT_RUN);
    private String endpoint;

    @Test
    void shouldPrintWhatTheReferenceSays() throws IOException {
        String reference = Files.readString(Path.of("../../../docs/reference/cli.md"));
        reference
                .substring(reference.indexOf("### State machine commands"))
                .lines()
                .map(ROW::matcher)
                .filter(Matcher::matches)
                .forEach(row -> rows.put(row.group(1), row.group(2)));
        PeerProcess peer = clusters.of(
                        1, directory, "--state-machine=" + Files.writeString(directory.resolve("Notes.java"), MACHINE))
                .start()
                .peer(1);
        endpoint = "127.0.0.1:" + peer.address().clientPort();

        machine();
        logs();
        keys();
        administration();
        backups();
        peer.close();
        check("snapshot inspect", "snapshot inspect " + peer.data() + " --staging=" + directory.resolve("staging"));
        check("recover inspect", "recover inspect " + peer.data());
        check("recover commit", "recover commit " + peer.data() + NEW_MEMBER + directory.resolve("recovered"));
        check("recover standby", "recover standby " + peer.data());

        checks.assertAll();
        assertThat(checked).containsExactlyInAnyOrderElementsOf(rows.keySet());
    }

    private void machine() throws IOException {
        check(
                "machine import",
                "machine import "
                        + Files.writeString(directory.resolve("keys"), "{\"key\": \"aw==\", \"value\": \"\"}"));
        check("submit", "submit hello");
        check("submit", "query hello");
        check("machine reload", "machine reload");
        check("machine retry-timers", "machine retry-timers");
        for (String command :
                List.of("machine status", "machine keys", "machine timers", "idempotency-keys", "commands")) {
            check(command, command);
        }
    }

    private void logs() throws IOException {
        check("log append", "log append p/a one");
        run("log append p/a later --delay=1h");
        check("log delayed list", "log delayed list p/a");
        check("log read", "log read p/a");
        check(
                "log import",
                "log import " + Files.writeString(directory.resolve("records"), "{\"log\": \"p/b\", \"text\": \"b\"}"));
        run("log cursor reset p/a reader --from=1");
        check("log cursor list", "log cursor list");
        check("log redact", "log redact p/b 1");
        check("log purge", "log purge");
        check("log retain --prefix", "log retain --prefix p/ --records=10");
        check("log retain --prefix", "log retentions");
        check("log trim", "log trim p/b --before=2");
        check("log delete --prefix", "log delete --prefix p/b --yes");
    }

    private void keys() {
        run("put k one");
        run("put k two");
        check("history", "history k");
        check("diff", "diff --prefix=k --from=2");
        check("undo", "revert --prefix=k --to=2 --plan");
        check("bench", "bench put --duration=200ms --warmup=0s");
        check("bench fill", "bench fill --key-space=10");
        check("top", "top --once --interval=100ms");
        CompletableFuture<Void> traced = CompletableFuture.runAsync(() -> check("requests", "requests --limit=1"));
        Await.until("a request is shown", () -> run("put k three") != null && traced.isDone());
        traced.join();
    }

    private void administration() {
        for (String command : List.of(
                "doctor",
                "check",
                "hash",
                "leader",
                "upgrade check",
                "snapshot create",
                "snapshot list",
                "snapshot explain")) {
            check(command, command);
        }
    }

    private void backups() {
        Path backups = directory.resolve("backups");
        check("backup save", "backup schedule --once " + backups);
        check("backup list", "backup list " + backups);
        check("backup verify", "backup verify " + backups);
        check("backup schedules", "backup schedules");
        check("backup overdue", "backup overdue");
        check("backup restore", "backup restore " + backups + NEW_MEMBER + directory.resolve("restored"));
    }

    private String run(String words) {
        return CliInProcess.output(
                ("--endpoints=" + endpoint + " --dial-timeout=1m --command-timeout=2m -w json " + words).split(" "));
    }

    private void check(String row, String command) {
        checked.add(row);
        checks.check(() -> compare(row, command));
    }

    private void compare(String row, String command) {
        String description = rows.get(row).replace("The same, with", rows.get("snapshot list"));
        List<String> forms =
                CODE.matcher(description).results().map(code -> code.group(1)).toList();
        List<String> lines = run(command).lines().toList();
        checks.assertThat(lines).as(command).isNotEmpty();
        if (!description.startsWith("Lines of")) {
            checks.assertThat(lines).as(command).hasSize(1);
        }
        lines.stream().findFirst().map(JsonParser::parseString).ifPresent(json -> compare(command, json, forms));
    }

    /** @param forms the form, followed by names that the text adds to it */
    private void compare(String command, JsonElement json, List<String> forms) {
        String form = forms.getFirst();
        checks.assertThat(json.isJsonArray())
                .as("whether %s prints a list: %s", command, json)
                .isEqualTo(form.startsWith("["));
        List<String> fields = outermost(form);
        List<String> allowed = new ArrayList<>(fields);
        allowed.addAll(forms);
        for (JsonElement object : json.isJsonArray() ? json.getAsJsonArray().asList() : List.of(json)) {
            checks.assertThat(object.getAsJsonObject().keySet())
                    .as(command)
                    .containsAll(fields.stream()
                            .filter(field -> !field.endsWith("?"))
                            .toList())
                    .isSubsetOf(allowed.stream()
                            .map(field -> field.replace("?", ""))
                            .toList());
        }
    }

    private static List<String> outermost(String form) {
        return List.of(form.replaceAll("^\\[?\\{|}]?$", "")
                .replaceAll(": \\[?\\{[^}]*}]?", "")
                .split(", "));
    }
}
