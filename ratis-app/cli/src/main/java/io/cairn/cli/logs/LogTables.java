package io.cairn.cli.logs;

import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.Cursor;
import io.cairn.client.Log;
import io.cairn.client.Logs;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** Describes logs and cursors, as tables and as JSON. */
final class LogTables {
    private LogTables() {}

    static Table logs(List<Log.Info> logs) {
        Table table = new Table("name", "first", "next", "size", "retention");
        for (Log.Info log : logs) {
            table.row(
                    log.name(),
                    Long.toString(log.first()),
                    Long.toString(log.next()),
                    ByteSize.format(log.bytes()),
                    text(log.retention()) + (log.inheritsRetention() ? ", from a prefix" : ""));
        }
        return table;
    }

    private static String text(Log.Retention retention) {
        StringJoiner bounds = new StringJoiner(", ", "", retention.waitsForCursors() ? ", waits for cursors" : "")
                .setEmptyValue("everything");
        if (retention.records() > 0) {
            bounds.add(retention.records() + " records");
        }
        if (retention.bytes() > 0) {
            bounds.add(ByteSize.format(retention.bytes()));
        }
        if (!retention.age().isZero()) {
            bounds.add(GoDuration.format(retention.age()));
        }
        return bounds.toString();
    }

    static Json json(Log.Info log) {
        return new Json()
                .put("name", log.name())
                .put("first", log.first())
                .put("next", log.next())
                .put("bytes", log.bytes())
                .put("retention", json(log.retention()).putUnlessEmpty("inherited", log.inheritsRetention()));
    }

    static Table retentions(List<Logs.PrefixRetention> rules) {
        Table table = new Table("prefix", "retention");
        rules.forEach(rule -> table.row(
                rule.prefix() + "*", text(rule.retention()) + (rule.deletesEmptyLogs() ? ", deletes empty logs" : "")));
        return table;
    }

    static Json json(Logs.PrefixRetention rule) {
        return new Json()
                .put("prefix", rule.prefix())
                .put("retention", json(rule.retention()).put("deletes_empty_logs", rule.deletesEmptyLogs()));
    }

    private static Json json(Log.Retention bounds) {
        return new Json()
                .put("records", bounds.records())
                .put("bytes", bounds.bytes())
                .put("age_ms", bounds.age().toMillis())
                .put("waits_for_cursors", bounds.waitsForCursors());
    }

    static Table cursors(List<Cursor.Info> cursors) {
        Table table = new Table("cursor", "logs", "after", "lag", "state");
        for (Cursor.Info cursor : cursors) {
            table.row(
                    cursor.name(),
                    cursor.logs()
                            + (cursor.isPrefix() ? "*" : "")
                            + (cursor.tag().isEmpty() ? "" : " tagged " + cursor.tag())
                            + (cursor.shards() > 1 ? " in " + cursor.shards() + " shards" : ""),
                    Long.toString(cursor.after()),
                    cursor.lag() + (cursor.lagIncomplete() ? "+" : ""),
                    state(cursor)
                            + cursor.queue()
                                    .map(jobs -> "; queue with " + jobs.inFlight() + " in flight, " + jobs.waiting()
                                            + " to retry")
                                    .orElse("")
                            + (cursor.failures() > 0 ? "; failed attempts: " + cursor.failures() : "")
                            + (cursor.deadLetters() > 0 ? "; dead letters: " + cursor.deadLetters() : "")
                            + (cursor.holdsRetention() ? "" : "; retention does not wait for it"));
        }
        return table;
    }

    private static String state(Cursor.Info cursor) {
        return switch (cursor.state()) {
            case CAUGHT_UP -> "caught up";
            case BEHIND ->
                cursor.oldest()
                        .map(time -> "behind since " + time.truncatedTo(ChronoUnit.SECONDS))
                        .orElse("behind");
            case BLOCKED -> "blocked: " + cursor.cause();
            case NO_WORKERS -> "without workers: " + cursor.cause();
            case NEEDS_RESET -> "needs a reset: " + cursor.cause();
            case UNKNOWN -> "unknown";
        };
    }

    static Json json(Cursor.Info cursor) {
        Json json = new Json()
                .put("name", cursor.name())
                .put(cursor.isPrefix() ? "prefix" : "log", cursor.logs())
                .putUnlessEmpty("tag", cursor.tag())
                .put("state", cursor.state().name().toLowerCase(Locale.ROOT))
                .putUnlessEmpty("cause", cursor.cause())
                .put("after", cursor.after())
                .put("lag", cursor.lag())
                .put("lag_incomplete", cursor.lagIncomplete())
                .put("shards", cursor.shards())
                .put("dead_letters", cursor.deadLetters())
                .put("failures", cursor.failures())
                .put("stalled_ms", cursor.stalled().toMillis())
                .put("holds_retention", cursor.holdsRetention());
        cursor.queue().ifPresent(jobs -> json.put("in_flight", jobs.inFlight()).put("waiting", jobs.waiting()));
        cursor.oldest().ifPresent(time -> json.put("oldest", time));
        cursor.error().ifPresent(error -> json.put("error", error));
        return json;
    }
}
