package io.cairn.cli.kv;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.KeyRange;
import io.cairn.client.Watch;
import io.cairn.client.WatchOptions;
import io.cairn.client.Watches.WatchEvent;
import io.cairn.client.Watches.WatchEvents;
import io.cairn.client.Watches.WatchListener;
import io.cairn.tools.ToolException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "watch",
        description = {"Watches a key or a range of keys for changes", "", "Example:", "  cairn watch /app/ --prefix"})
public final class WatchCommand extends ClientCommand {
    @Mixin
    private final KeyRangeArguments keys = new KeyRangeArguments();

    @Option(names = "--prefix", description = "watch keys with this prefix")
    private boolean prefix;

    @Option(names = "--prev-kv", description = "print the previous key-value pair of each event")
    private boolean prevKv;

    @Option(names = "--rev", paramLabel = "REVISION", description = "revision to start from")
    private long revision;

    @Override
    protected void check() {
        rejectTableFormat();
        if (keys.args().isEmpty() || keys.args().size() > KeyRangeArguments.KEY_AND_END) {
            throw badArguments("bad number of arguments");
        }
        if (keys.args().size() == KeyRangeArguments.KEY_AND_END && prefix) {
            throw badArguments("`range_end` and `--prefix` are mutually exclusive");
        }
    }

    @Override
    protected int run(CairnClient client) throws InterruptedException {
        KeyRange range = keys.range("watch", prefix, false);
        WatchOptions options = new WatchOptions(revision, prevKv);
        Printer printer = new Printer();
        Watch watch = client.watches().start(range, options, printer);
        try {
            console().error("watch was canceled (" + ToolException.describe(printer.ended.get()) + ")");
            console().error("Error: watch is canceled by the server");
            return ExitCode.INTERRUPTED;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof CliException lost ? lost : new IllegalStateException(e.getCause());
        } finally {
            watch.close();
        }
    }

    /** Prints the events of a watch. One thread at a time calls it. */
    private final class Printer implements WatchListener {
        private final CompletableFuture<CairnException> ended = new CompletableFuture<>();

        @Override
        public void events(WatchEvents batch) {
            try {
                show(batch);
            } catch (CliException lost) {
                ended.completeExceptionally(lost);
            }
        }

        private void show(WatchEvents batch) {
            if (wantsJson()) {
                print(KvJson.watch(batch));
            } else {
                for (WatchEvent event : batch.events()) {
                    console().line(event.deleted() ? "DELETE" : "PUT");
                    event.previous().ifPresent(text()::keyValue);
                    text().keyValue(event.kv());
                }
            }
            console().deliver();
        }

        @Override
        public void ended(CairnException why) {
            ended.complete(why);
        }
    }
}
