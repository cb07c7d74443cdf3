package io.cairn.cli.logs;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.InputLines;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = {
            "Appends records from JSON lines to any number of logs",
            "",
            "Reads what `cairn log read -w json` prints. A line has the fields log and either value (base64) or text,"
                    + " and optionally headers, tags, time and position. Without a position, the lines of a log are numbered from 1."
                    + " Records that are already stored are skipped, so an interrupted import can be repeated.",
            "",
            "Examples:",
            "  cairn log read --prefix order/ -w json > orders.jsonl",
            "  cairn log import orders.jsonl"
        })
final class LogImportCommand extends ClientCommand {
    private static final Path STANDARD_INPUT = Path.of("-");

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "the file to read (default: standard input)")
    private Path file = STANDARD_INPUT;

    @Option(
            names = "--renumber",
            description = "number the lines of each log from 1, as for an export of trimmed logs or of one tag")
    private boolean renumber;

    @Option(
            names = "--skip-trimmed",
            description =
                    "skip the lines whose positions are trimmed, as when repeating an import into logs with a retention")
    private boolean skipsTrimmed;

    /** The position of the next line of each log. */
    private final Map<String, Long> next = new HashMap<>();

    @Override
    protected void check() {
        rejectTableFormat();
        if (file.equals(STANDARD_INPUT) && !console().hasInput()) {
            throw CliException.badArguments("give a file, or pipe the records to standard input");
        }
    }

    @Override
    protected CairnClient connect() {
        return globals().connectExactlyOnce();
    }

    @Override
    protected int run(CairnClient client) throws IOException {
        if (file.equals(STANDARD_INPUT)) {
            return importAll(client, InputLines.toTheEnd(console()));
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            return importAll(client, new InputLines(in, file.toString()));
        }
    }

    private int importAll(CairnClient client, InputLines lines) {
        ProgressLine progress = new ProgressLine(console(), Duration.ofMillis(200));
        try (Importer importer = new Importer(client, skipsTrimmed)) {
            try {
                read(lines, importer, () -> progress.update(() -> summary(importer)));
            } catch (CliException | CairnException e) {
                progress.end();
                console().error(summary(importer) + " before the error. Repeating the import adds nothing twice");
                throw e;
            }
            progress.end();
            output(
                    new Json()
                            .put("imported", importer.imported())
                            .put("present", importer.present())
                            .put("trimmed", importer.trimmed())
                            .put("redacted", importer.redacted())
                            .put("logs", next.size()),
                    summary(importer));
        }
        return ExitCode.OK;
    }

    private void read(InputLines lines, Importer importer, Runnable progress) {
        for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
            if (!line.get().isEmpty()) {
                importer.add(parse(line.get(), lines));
                progress.run();
            }
        }
        importer.flush();
    }

    private RecordLine parse(String text, InputLines lines) {
        try {
            return numbered(RecordLine.parse(text));
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.INVALID_INPUT, "line " + lines.number() + " of " + lines.source() + ": " + e.getMessage());
        }
    }

    private RecordLine numbered(RecordLine line) {
        Long expected = next.get(line.log());
        long position = renumber || line.position() == 0 ? Objects.requireNonNullElse(expected, 1L) : line.position();
        if (expected != null && position != expected) {
            throw new IllegalArgumentException("position " + position + " of " + line.log() + " follows position "
                    + (expected - 1) + "; use --renumber to ignore the positions");
        }
        next.put(line.log(), position + 1);
        return line.at(position);
    }

    private String summary(Importer importer) {
        return "imported " + Counts.records(importer.imported()) + " of " + Counts.logs(next.size())
                + (importer.present() > 0 ? ", skipped " + importer.present() + " that were already stored" : "")
                + (importer.redacted() > 0 ? ", redacted " + importer.redacted() + " of those" : "")
                + (importer.trimmed() > 0 ? ", skipped " + importer.trimmed() + " at positions that are trimmed" : "");
    }
}
