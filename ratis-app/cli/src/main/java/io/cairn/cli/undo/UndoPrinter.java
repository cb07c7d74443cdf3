package io.cairn.cli.undo;

import io.cairn.cli.text.Console;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.ProgressLine;
import io.cairn.common.Bytes;
import io.cairn.tools.undo.RevertResult;
import io.cairn.tools.undo.RevertTotals;
import io.cairn.tools.undo.UndoListener;
import java.time.Duration;
import java.util.Locale;

/** Prints the result for each key as it is processed, and the totals at the end. Not thread-safe. */
final class UndoPrinter implements UndoListener {
    private final Console console;
    private final boolean json;
    private final boolean dryRun;
    private final ConsoleListener messages;
    private final ProgressLine progress;
    private long keys;

    UndoPrinter(Console console, boolean json, boolean dryRun) {
        this.console = console;
        this.json = json;
        this.dryRun = dryRun;
        this.messages = new ConsoleListener(console);
        this.progress = new ProgressLine(console, Duration.ofSeconds(1));
    }

    @Override
    public void info(String line) {
        endProgress();
        messages.info(line);
    }

    @Override
    public void warn(String line) {
        endProgress();
        messages.warn(line);
    }

    @Override
    public void progress(String step, long doneBytes, long totalBytes) {
        messages.progress(step, doneBytes, totalBytes);
    }

    @Override
    public void compared(long count) {
        progress.update(() -> "compared " + count + " keys");
    }

    /**
     * Prints the result for a key. Except in a dry run, keys that were restored or already reverted are only counted.
     * No data is lost for such keys, and printing thousands of them would hide the results that matter.
     */
    @Override
    public void reverted(Bytes key, RevertResult result) {
        keys++;
        if (dryRun || result != RevertResult.RESTORED && result != RevertResult.ALREADY_REVERTED) {
            endProgress();
            console.line(
                    json
                            ? Json.text(new Json()
                                    .putBytes("key", key.toByteArray())
                                    .put("result", jsonName(result)))
                            : Printable.of(key.toByteArray()) + " " + text(result));
        }
    }

    /**
     * Flushes the output after each transaction. If the command is killed, it has then reported all keys that it
     * overwrote, except for those of its last transaction.
     */
    @Override
    public void transactionEnded() {
        console.flush();
        if (!dryRun) {
            progress.update(() -> keys + " keys done");
        }
    }

    void endProgress() {
        progress.end();
    }

    void printTotals(RevertTotals totals) {
        endProgress();
        if (json) {
            Json all = new Json().put("plan", dryRun).put("transactions", totals.transactions());
            for (RevertResult result : RevertResult.values()) {
                all.put(jsonName(result), totals.count(result));
            }
            console.line(Json.text(all));
        } else if (totals.keys().isEmpty()) {
            console.line("no key differs");
        } else {
            totals.keys()
                    .forEach((result, count) -> console.line(count + (count == 1 ? " key " : " keys ") + text(result)));
        }
        if (dryRun && totals.transactions() > 1) {
            console.error(
                    "this takes at least " + totals.transactions() + " transactions, so the rollback is not atomic");
        }
    }

    private static String jsonName(RevertResult result) {
        return result.name().toLowerCase(Locale.ROOT);
    }

    private String text(RevertResult result) {
        return (dryRun ? "would be " : "")
                + switch (result) {
                    case RESTORED -> "restored";
                    case OVERWRITTEN -> "overwritten";
                    case DELETED -> "deleted";
                    case ALREADY_REVERTED -> "skipped (already reverted)";
                    case LEASED -> "skipped (has or had a lease)";
                    case CHANGED_TWICE -> "kept (changed more than once; --force reverts such keys)";
                    case CHANGED_MEANWHILE -> "kept (changed meanwhile)";
                    case TOO_LARGE -> "kept (too large for a guarded write; raise --max-request-bytes on the peers)";
                };
    }
}
