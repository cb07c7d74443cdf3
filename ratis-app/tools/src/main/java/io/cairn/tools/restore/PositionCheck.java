package io.cairn.tools.restore;

import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Checks that {@code LOG@POSITION} identifies exactly one record. A log that is deleted and written again has the same
 * positions twice. Backups do not list their logs, so the check replays the archive after the newest backup. If the log
 * was deleted at any time since the oldest backup, the check also replays the archives after all other backups. Use an
 * instance only once.
 */
final class PositionCheck {
    private final PointInTime.Position position;
    private final Replayer replayer;
    private final Path scratch;

    /**
     * The logs that have had the requested name and a record at the requested position, by log ID. Each value is the
     * time at which the record was appended, or empty if no archive contains that append.
     */
    private final SortedMap<Long, Optional<Instant>> candidates = new TreeMap<>();

    private long newestLog;

    /** @param scratch a working directory that does not exist yet */
    PositionCheck(PointInTime.Position position, Replayer replayer, Path scratch) {
        this.position = position;
        this.replayer = replayer;
        this.scratch = scratch;
    }

    /**
     * @param plans one for each backup, newest first
     * @throws ToolException if the position may refer to a log that was replaced by a log with the same name. The
     *     message lists the choices
     */
    void requireUnambiguous(List<RestorePlan> plans) throws IOException {
        try {
            scan(plans);
        } catch (IOException | ToolException unreadable) {
            // Unreadable data after the position must not keep an operator from restoring to that position.
            String problem = "cannot check whether " + position.log() + " was deleted and written again: "
                    + unreadable.getMessage();
            if (replayer.address().backup().isEmpty()) {
                throw new ToolException(
                        problem + ". To take the first such record after a backup, name that backup", unreadable);
            }
            replayer.listener().warn(problem);
        }
        if (!candidates.isEmpty() && candidates.firstKey() != newestLog) {
            throw new ToolException(position + " is ambiguous: the log " + position.log()
                    + " was deleted and written again. Name a time instead:" + choices());
        }
    }

    private void scan(List<RestorePlan> plans) throws IOException {
        long lastDeletion = scan(plans.get(0));
        if (lastDeletion != 0
                && lastDeletion != scan(plans.get(plans.size() - 1).limit(0))) {
            for (RestorePlan older : plans.subList(1, plans.size())) {
                scan(older);
            }
        }
    }

    /**
     * Replays one plan and collects its {@link #candidates}. Returns the sequence number of the log's last deletion as
     * of the end of the replay, or 0 if there was none.
     */
    private long scan(RestorePlan plan) throws IOException {
        LogScan scan = new LogScan();
        replayer.observe(plan, scratch, scan);
        return scan.lastDeletion;
    }

    private final class LogScan implements Consumer<Store> {

        private boolean begun;
        private long lastLog = -1;
        private long reachedLog = -1;
        private long lastDeletion;

        @Override
        public void accept(Store store) {
            try (View view = store.view()) {
                long log = view.logs().id(position.log());
                newestLog = Math.max(newestLog, log);
                if (log != reachedLog && view.logs().info(position.log()).next() > position.position()) {
                    reachedLog = log;
                    Optional<Instant> time =
                            begun ? Optional.of(Instant.ofEpochMilli(view.timeMillis())) : Optional.empty();
                    candidates.merge(log, time, (known, found) -> known.or(() -> found));
                }
                if (log != lastLog) {
                    lastLog = log;
                    lastDeletion = view.logs().lastDeletion(position.log());
                }
                begun = true;
            }
        }
    }

    private String choices() {
        String choices = candidates.entrySet().stream()
                .map(log -> "\n  " + log.getValue().map(time -> "--at=" + time).orElse("(in no archive)")
                        + (log.getKey() == newestLog ? "  the last log of that name" : "  a log that was deleted"))
                .collect(Collectors.joining());
        return candidates.containsKey(newestLog)
                ? choices
                : choices + "\nThe last log of that name has no record " + position.position();
    }
}
