package io.cairn.cli.status;

import io.cairn.cli.logs.CursorAdvice;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Cursor;
import io.cairn.client.Log;
import io.cairn.client.Start;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the cursors that cannot continue or may lose records, among those that the user may read. */
final class CursorDiagnosis {
    /** Bounds the time that a cursor on a large prefix adds to a diagnosis. */
    private static final int LOGS_EXAMINED_MAX = 10_000;

    private CursorDiagnosis() {}

    static List<Finding> of(CairnClient client) {
        return client.logs("").cursors().stream()
                .flatMap(cursor -> Stream.concat(progress(cursor).stream(), retention(client, cursor).stream()))
                .toList();
    }

    /** Returns whether there may be cursors that the user cannot see. */
    static boolean isPartial(CairnClient client) {
        try {
            var _ = client.logs("").read(Start.last(0), 1).findAny();
            return false;
        } catch (CairnException e) {
            return e.kind() == CairnException.Kind.PERMISSION_DENIED;
        }
    }

    private static Optional<Finding> progress(Cursor.Info cursor) {
        return switch (cursor.state()) {
            case CAUGHT_UP, BEHIND -> Optional.empty();
            case BLOCKED ->
                finding(
                        cursor,
                        "cursor_blocked",
                        "is blocked, because " + cursor.cause() + " (lag: " + cursor.lag() + ")",
                        "read the logs of its consumers or workers, which name the record, the cause and the remedy. If they have no error, the handler is slow: take a thread dump");
            case NO_WORKERS ->
                finding(
                        cursor,
                        "queue_without_workers",
                        "is a queue from which " + cursor.cause() + " (lag: " + cursor.lag() + ")",
                        "start a worker, or delete the cursor if it is unused");
            case NEEDS_RESET ->
                finding(
                        cursor,
                        "cursor_needs_reset",
                        "needs a reset: " + cursor.cause(),
                        "compensate for the missed records, and then run " + CursorAdvice.skipRemoved(cursor));
            case UNKNOWN ->
                cursor.lag() == 0
                        ? Optional.empty()
                        : finding(
                                cursor,
                                "cursor_unchecked",
                                "is behind, and the peer does not report whether it is blocked",
                                "use the command line of the peers' release");
        };
    }

    private static Optional<Finding> retention(CairnClient client, Cursor.Info cursor) {
        if (cursor.holdsRetention()) {
            return Optional.empty();
        }
        Stream<Log.Info> logs = cursor.isPrefix()
                ? client.logs(cursor.logs()).list().limit(LOGS_EXAMINED_MAX)
                : Stream.of(client.log(cursor.logs()).info());
        return logs.filter(log -> log.retention().waitsForCursors())
                .findFirst()
                .flatMap(log -> finding(
                        cursor,
                        "cursor_ignored",
                        "belongs to a reader, so the retention of " + log.name() + " does not wait for it",
                        "to keep the records for it, run " + CursorAdvice.protect(cursor)
                                + "; if it is unused, delete it"));
    }

    private static Optional<Finding> finding(Cursor.Info cursor, String rule, String predicate, String advice) {
        String subject = "the cursor " + cursor.name() + " of " + cursor.logs() + (cursor.isPrefix() ? "* " : " ");
        return Optional.of(new Finding("", rule, subject + predicate, advice));
    }
}
