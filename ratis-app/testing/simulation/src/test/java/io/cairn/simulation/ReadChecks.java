package io.cairn.simulation;

import io.cairn.api.log.CursorState;
import io.cairn.api.log.CursorSummary;
import io.cairn.api.log.ReadResponse;
import io.cairn.client.internal.PageRecords;
import io.cairn.common.Shard;
import io.cairn.server.logs.LogWire;
import io.cairn.store.View;
import io.cairn.store.logs.GapException;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.ReadStart;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Compares random reads of the store with the model. */
final class ReadChecks {
    /** A reader that has stopped, and may continue after later steps. */
    private record Paused(LogSelector logs, String tag, Bookmark at) {}

    private final Simulation run;
    private final Dice dice;
    private final List<Paused> paused = new ArrayList<>();

    ReadChecks(Simulation run) {
        this.run = run;
        this.dice = run.dice;
    }

    void forgetBookmarks() {
        paused.clear();
    }

    void check() {
        LogSelector whole = run.writers.selector();
        LogSelector logs =
                whole.isPrefix() && dice.chance(0.25) ? whole.with(new Shard(dice.below(2), dice.of(2, 8))) : whole;
        String tag = dice.chance(0.5) ? "" : run.writers.tag();
        try (View view = run.peer.store.view()) {
            if (view.logs().isSweeping()) {
                run.coverage.saw("read during a sweep");
            }
            checkOne(view.logs().reader(logs, tag), logs, tag);
            if (!paused.isEmpty() && dice.chance(0.4)) {
                resume(view.logs(), paused.remove(dice.below(paused.size())));
            }
        }
        if (dice.chance(0.3)) {
            checkLags();
        }
    }

    private List<ModelRecord.LogPlace> expected(LogSelector logs, String tag, Predicate<ModelRecord> included) {
        return run.model()
                .existing()
                .filter(record -> record.matches(logs, tag) && included.test(record))
                .map(ModelRecord::place)
                .toList();
    }

    private void checkOne(LogReader reader, LogSelector logs, String tag) {
        List<ModelRecord.LogPlace> all = expected(logs, tag, _ -> true);
        long sequence = run.anySequence();
        int kind = dice.below(6);
        Supplier<String> what = () -> "read " + kind + " of " + logs + " with the tag '" + tag + "' at " + sequence;
        switch (kind) {
            case 0 -> {
                List<ModelRecord.LogPlace> read = new ArrayList<>();
                reader.readBackwards(sequence, () -> {}, record -> read.add(ModelRecord.LogPlace.of(record)));
                Check.READS_EQUAL_THE_MODEL.requireEqual(
                        expected(logs, tag, record -> record.sequence <= sequence), read.reversed(), what);
            }
            case 1 -> {
                int count = dice.of(0, 1, 3, 50);
                Check.READS_EQUAL_THE_MODEL.requireEqual(
                        all.subList(Math.max(0, all.size() - count), all.size()),
                        read(reader, new ReadStart.Last(count)),
                        what);
            }
            case 2 -> {
                long millis = dice.any(run.model().records.stream())
                        .map(record -> record.timeMillis + dice.below(2))
                        .orElse(1L);
                Check.READS_EQUAL_THE_MODEL.requireEqual(
                        expected(logs, tag, record -> record.timeMillis >= millis),
                        read(reader, new ReadStart.Time(millis, true)),
                        what);
            }
            case 3 ->
                Check.READS_EQUAL_THE_MODEL.requireEqual(
                        (long) expected(logs, tag, record -> record.sequence > sequence)
                                .size(),
                        reader.backlog(sequence, Integer.MAX_VALUE).records(),
                        what);
            default -> {
                Check.READS_EQUAL_THE_MODEL.requireEqual(all, read(reader, ReadStart.OLDEST), what);
                paused.add(new Paused(logs, tag, new Bookmark(sequence, reader.end())));
            }
        }
    }

    /** Reads to the end, in pages of random size, which the peer encodes and the client decodes. */
    private List<ModelRecord.LogPlace> read(LogReader reader, ReadStart start) {
        List<ModelRecord.LogPlace> read = new ArrayList<>();
        Bookmark at = reader.seek(start, () -> {});
        do {

            Bookmark from = at;
            ReadResponse page = LogWire.page(reader, from, dice.of(1, 4, 1000, 1000));
            new PageRecords(page.getRecordsList(), "")
                    .forEachRemaining(record -> read.add(ModelRecord.LogPlace.of(record)));
            if (page.getRecordsList().stream()
                    .anyMatch(record -> !record.getFollowing().isEmpty())) {
                run.coverage.saw("run of records");
            }
            at = new Bookmark(page.getAfter(), page.getChecked());
            Check.PROGRESS.require(!at.equals(from) || at.after() >= reader.end(), () -> "a read stays at " + from);
        } while (at.after() < reader.end());
        return read;
    }

    /** A reader without a cursor also fails if records without its tag were removed. */
    private void resume(LogView view, Paused reader) {
        Bookmark at = reader.at;
        boolean hasMissed = run.model().records.stream()
                        .anyMatch(record -> reader.logs.matches(record.log)
                                && record.sequence > at.after()
                                && record.removedAt > at.checked())
                || run.model().deletions.stream()
                        .anyMatch(deletion ->
                                deletion.at() > at.checked() && reader.logs.equals(LogSelector.log(deletion.log())));
        try {
            List<ModelRecord.LogPlace> read = read(view.reader(reader.logs, reader.tag), new ReadStart.Resume(at));
            Check.READS_EQUAL_THE_MODEL.require(!hasMissed, () -> reader + " has silently skipped records");
            Check.READS_EQUAL_THE_MODEL.requireEqual(
                    expected(reader.logs, reader.tag, record -> record.sequence > at.after()), read, reader::toString);
        } catch (GapException e) {
            run.coverage.saw("gap of a reader");
            Check.ONLY_MISSED_RECORDS_STOP_A_CURSOR.require(
                    hasMissed || !run.model().isFinalized || run.setup.clusterVersion < ClusterVersion.V2_1,
                    () -> reader + " fails with " + e.gap());
        }
    }

    private void checkLags() {
        for (CursorSummary summary : run.peer.cursors()) {
            CursorId id = LogWire.cursor(summary.getCursor());
            List<LogView.Cursor> shards = run.model().facts.cursors().stream()
                    .filter(shard -> shard.id().with(Shard.ALL).equals(id))
                    .toList();
            boolean needsReset = shards.stream().anyMatch(shard -> shard.gap() != null);
            Check.PROGRESS.requireEqual(
                    needsReset,
                    summary.getState() == CursorState.NEEDS_RESET,
                    () -> "whether " + id + " needs a reset");
            LogView.Queue queue = run.peer.read(view -> view.logs().queue(id, 0, 0, _ -> true));
            long lag = queue == null ? 0 : queue.inFlight() + queue.waiting();
            for (LogView.Cursor shard : shards) {
                lag += expected(
                                shard.id().logs(),
                                shard.tag(),
                                record -> record.sequence > (queue == null ? shard.after() : queue.taken()))
                        .size();
            }
            if (!needsReset) {
                Check.READS_EQUAL_THE_MODEL.requireEqual(lag, summary.getLag(), () -> "the lag of " + id);
            }
        }
    }
}
