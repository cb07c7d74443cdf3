package io.cairn.cli.undo;

import io.cairn.cli.text.Console;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.ProgressLine;
import io.cairn.common.Bytes;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** Prints what became of each key as it happens, and totals at the end. Not thread-safe. */
final class RevertReport {

    /** What became of a key. The names are those in JSON. */
    enum Result {
        RESTORED("restored"),
        OVERWRITTEN("overwritten"),
        DELETED("deleted"),
        ALREADY_REVERTED("skipped (already reverted)"),
        LEASED("left out (with a lease, then or now)"),
        CHANGED_TWICE("kept (changed more than once; --force reverts such keys)"),
        CHANGED_MEANWHILE("kept (changed meanwhile)"),
        TOO_LARGE("kept (too large for a guarded write; raise --max-request-bytes on the peers)");

        private final String text;

        Result(String text) {
            this.text = text;
        }

        private String jsonName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Console console;
    private final boolean json;
    private final boolean dryRun;
    private final ProgressLine progress;
    private final Map<Result, Long> counts = new EnumMap<>(Result.class);
    private long keys;
    private long transactions;

    RevertReport(Console console, ProgressLine progress, boolean json, boolean dryRun) {
        this.console = console;
        this.json = json;
        this.dryRun = dryRun;
        this.progress = progress;
    }

    /** Outside a plan, keys that lose nothing are only counted: thousands of them would hide the others. */
    void add(Bytes key, Result result) {
        keys++;
        counts.merge(result, 1L, Long::sum);
        if (dryRun || result != Result.RESTORED && result != Result.ALREADY_REVERTED) {
            progress.end();
            console.line(
                    json
                            ? Json.text(new Json()
                                    .putBytes("key", key.toByteArray())
                                    .put("result", result.jsonName()))
                            : Printable.of(key.toByteArray()) + " " + text(result));
        }
    }

    /** Flushes, so that a run that is killed has reported what it overwrote, but for its last transaction. */
    void endTransaction() {
        transactions++;
        console.flush();
        if (!dryRun) {
            progress.update(() -> keys + " keys done");
        }
    }

    /** Whether a key without a lease is not as it was. */
    boolean keptAny() {
        return count(Result.CHANGED_TWICE) + count(Result.CHANGED_MEANWHILE) + count(Result.TOO_LARGE) > 0;
    }

    void printTotals() {
        progress.end();
        if (json) {
            Json totals = new Json().put("plan", dryRun).put("transactions", transactions);
            for (Result result : Result.values()) {
                totals.put(result.jsonName(), count(result));
            }
            console.line(Json.text(totals));
        } else if (counts.isEmpty()) {
            console.line("no key differs");
        } else {
            counts.forEach((result, count) -> console.line(count + (count == 1 ? " key " : " keys ") + text(result)));
        }
        if (dryRun && transactions > 1) {
            console.error("this takes at least " + transactions + " transactions, so clients can see it half done");
        }
    }

    private long count(Result result) {
        return counts.getOrDefault(result, 0L);
    }

    private String text(Result result) {
        return dryRun ? "would be " + result.text : result.text;
    }
}
