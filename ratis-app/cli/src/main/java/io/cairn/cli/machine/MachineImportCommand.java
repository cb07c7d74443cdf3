package io.cairn.cli.machine;

import static io.cairn.cli.command.JsonLines.require;

import com.google.gson.JsonObject;
import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.JsonLines;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.InputLines;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.MachineAdmin;
import io.cairn.common.Bytes;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = {
            "Loads the keys of the state machine into a new cluster",
            "",
            "Reads what 'cairn machine keys --limit=0 -w json' prints: lines with the fields key and value, in base64."
                    + " It runs no code and replaces no value. Timers, logs and shared keys are not part of it.",
            "",
            "Example:",
            "  cairn machine import keys.jsonl"
        })
final class MachineImportCommand extends ClientCommand {
    private static final Path STANDARD_INPUT = Path.of("-");

    /** The size of a request, in which each key counts with the memory that its entry needs for it. */
    private static final int BATCH_BYTES = 1 << 20;

    private static final int KEY_OVERHEAD = 256;

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "the file to read (default: standard input)")
    private Path file = STANDARD_INPUT;

    @Option(
            names = "--resume",
            description = "import although the state machine has keys, as after an interrupted import")
    private boolean resumes;

    private final List<Map.Entry<Bytes, Bytes>> batch = new ArrayList<>();
    private long batchBytes;
    private long imported;

    @Override
    protected void check() {
        rejectTableFormat();
        if (file.equals(STANDARD_INPUT) && !console().hasInput()) {
            throw CliException.badArguments("give a file, or pipe the keys to standard input");
        }
    }

    @Override
    protected int run(CairnClient client) throws IOException {
        MachineAdmin admin = client.machineAdmin();
        if (!resumes && !admin.keys(Bytes.EMPTY, Bytes.EMPTY, 1, true).keys().isEmpty()) {
            throw new CliException(
                    "the state machine already has keys; to add to them, or to repeat an import, add --resume");
        }
        if (file.equals(STANDARD_INPUT)) {
            return importAll(admin, InputLines.toTheEnd(console()));
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            return importAll(admin, new InputLines(in, file.toString()));
        }
    }

    private int importAll(MachineAdmin admin, InputLines lines) {
        ProgressLine progress = new ProgressLine(console(), Duration.ofMillis(200));
        try {
            for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
                if (!line.get().isEmpty()) {
                    add(admin, parse(line.get(), lines));
                    progress.update(this::summary);
                }
            }
            flush(admin);
        } catch (CliException | CairnException e) {
            progress.end();
            console().error(summary() + " before the error. Repeating the import with --resume adds nothing twice");
            throw e;
        }
        progress.end();
        output(new Json().put("imported", imported), summary());
        return ExitCode.OK;
    }

    private String summary() {
        return "Imported " + imported + (imported == 1 ? " key" : " keys");
    }

    private static Map.Entry<Bytes, Bytes> parse(String line, InputLines lines) {
        try {
            JsonObject json = JsonLines.object(line);
            require(
                    json.keySet().equals(Set.of("key", "value")),
                    "a line needs the fields key and value, and no others");
            Bytes key = field(json, "key");
            require(!key.isEmpty(), "the key is empty");
            return Map.entry(key, field(json, "value"));
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.INVALID_INPUT, "line " + lines.number() + " of " + lines.source() + ": " + e.getMessage());
        }
    }

    private static Bytes field(JsonObject json, String name) {
        return JsonLines.base64(JsonLines.text(json.get(name), name), name + " is not base64 with padding");
    }

    private void add(MachineAdmin admin, Map.Entry<Bytes, Bytes> key) {
        long bytes =
                (long) KEY_OVERHEAD + key.getKey().length() + key.getValue().length();
        if (batchBytes + bytes > BATCH_BYTES) {
            flush(admin);
        }
        batch.add(key);
        batchBytes += bytes;
    }

    private void flush(MachineAdmin admin) {
        if (!batch.isEmpty()) {
            admin.importKeys(batch);
            imported += batch.size();
        }
        batch.clear();
        batchBytes = 0;
    }
}
