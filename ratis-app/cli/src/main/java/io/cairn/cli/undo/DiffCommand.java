package io.cairn.cli.undo;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.KvJson;
import io.cairn.cli.text.Printable;
import io.cairn.client.CairnClient;
import io.cairn.client.KeyValue;
import io.cairn.tools.PointInTime;
import io.cairn.tools.undo.KeyDiff;
import io.cairn.tools.undo.PrefixHistory;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "diff",
        description = {
            "Shows how the keys changed between two points in time",
            "",
            "Accepted values for POINT: " + PointInTime.FORMS + ".",
            "",
            "Example:",
            "  cairn diff --prefix=/app/ --from=-10m"
        })
public final class DiffCommand extends ClientCommand {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "compare only keys with this prefix")
    private String prefix = "";

    @Option(
            names = "--from",
            paramLabel = "POINT",
            required = true,
            description = "point in time of the old values, which are marked with - (required)")
    private @Nullable PointInTime from;

    @Option(
            names = "--to",
            paramLabel = "POINT",
            description = "point in time of the new values, which are marked with + (default: now)")
    private @Nullable PointInTime to;

    @Override
    protected void check() {
        rejectTableFormat();
    }

    @Override
    protected int run(CairnClient client) throws IOException, InterruptedException {
        UndoPrinter printer = new UndoPrinter(console(), wantsJson(), false);
        new PrefixHistory(client, prefix, printer).diff(Objects.requireNonNull(from), Optional.ofNullable(to), diff -> {
            printer.endProgress();
            show(diff);
        });
        printer.endProgress();
        return ExitCode.OK;
    }

    private void show(KeyDiff diff) {
        output(() -> json(diff), () -> {
            show("-", diff.before());
            show("+", diff.after());
        });
        console().deliver();
    }

    private void show(String mark, KeyValue kv) {
        if (KeyDiff.exists(kv)) {
            console()
                    .line(mark + " " + Printable.of(kv.key().toByteArray()) + " "
                            + Printable.withSpaces(kv.value().toByteArray())
                            + (kv.lease() == 0 ? "" : " (lease " + Long.toHexString(kv.lease()) + ")"));
        }
    }

    private static Json json(KeyDiff diff) {
        Json json = new Json().putBytes("key", diff.key().toByteArray());
        if (KeyDiff.exists(diff.before())) {
            json.put("from", KvJson.keyValue(diff.before()));
        }
        return KeyDiff.exists(diff.after()) ? json.put("to", KvJson.keyValue(diff.after())) : json;
    }
}
