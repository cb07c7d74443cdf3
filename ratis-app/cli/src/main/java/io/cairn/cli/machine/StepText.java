package io.cairn.cli.machine;

import io.cairn.cli.text.Console;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.common.Bytes;
import io.cairn.tools.restore.ArchivedStep;
import io.cairn.tools.restore.ArchivedStep.Write;
import java.util.Locale;
import java.util.Objects;

/** Prints the steps of the archive. */
final class StepText {
    private StepText() {}

    static Json json(ArchivedStep step) {
        Json json = new Json()
                .put("index", step.index())
                .put("time", step.time())
                .put("user", step.user())
                .put("command", step.command());
        return withEffect(json.putBytes("body", step.body().unsafeArray()), step);
    }

    static Json withEffect(Json json, ArchivedStep step) {
        return json.put("outcome", step.verdict().word())
                .putBytes("result", step.result().unsafeArray())
                .put("writes", step.writes().stream().map(StepText::json).toList());
    }

    private static Json json(Write write) {
        Json json = new Json()
                .put("target", write.target().name().toLowerCase(Locale.ROOT))
                .putBytes("key", write.key().unsafeArray())
                .putUnlessEmpty("position", write.position());
        Bytes value = write.value().orElse(null);
        return value == null ? json.put("deleted", true) : json.putBytes("value", value.unsafeArray());
    }

    static String heading(ArchivedStep step) {
        String user = step.user();
        return step.index() + "  " + step.time() + "  " + (user.isEmpty() ? "-" : Printable.of(user)) + "  "
                + step.command();
    }

    static void printEffect(Console console, ArchivedStep step) {
        console.line("  " + step.verdict().word() + (step.result().isEmpty() ? "" : ": " + shown(step.result())));
        step.writes().forEach(write -> console.line("  " + line(write)));
    }

    private static String line(Write write) {
        String key = shown(write.key());
        Bytes value = write.value().orElse(null);
        return switch (write.target()) {
            case MACHINE_KEY -> value == null ? "delete " + key : "put " + key + " = " + shown(value);
            case SHARED_KEY -> value == null ? "delete shared " + key : "put shared " + key + " = " + shown(value);
            case LOG -> "append " + key + "@" + write.position() + " = " + shown(Objects.requireNonNull(value));
            case TIMER -> value == null ? "cancel " + key : "schedule " + key + " at " + value.text();
        };
    }

    private static String shown(Bytes bytes) {
        return Printable.withSpaces(bytes.unsafeArray());
    }
}
