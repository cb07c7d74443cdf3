package io.cairn.cli.undo;

import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.KvJson;
import io.cairn.cli.text.Moment;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.Header;
import io.cairn.client.KeyValue;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "diff",
        description = {"Shows the keys that differ between two moments", "A MOMENT is " + Moment.FORMS + "."})
public final class DiffCommand extends ComparingCommand {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "compare only keys with this prefix")
    private String prefix = "";

    @Option(names = "--from", paramLabel = "MOMENT", required = true, description = "the state that is marked with -")
    private @Nullable Moment from;

    @Option(names = "--to", paramLabel = "MOMENT", description = "the state that is marked with +; default: now")
    private @Nullable Moment to;

    @Override
    String prefix() {
        return prefix;
    }

    @Override
    protected void check() {
        rejectTableFormat();
    }

    @Override
    protected int run(CairnClient client) throws IOException, InterruptedException {
        Header present = present(client);
        SortedKeys before = keysAt(client, revisionAt(client, from, present));
        SortedKeys after = keysAt(client, revisionAt(client, to, present));
        ProgressLine progress = newProgressLine();
        new KeyComparison(before, after, true).run(progress, diff -> {
            progress.end();
            show(diff);
        });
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
