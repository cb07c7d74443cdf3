package io.cairn.simulation;

import io.cairn.store.logs.LogView;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Retention;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Says which records retention may remove, and which it must. */
final class ModelRetention {
    final NavigableMap<String, Retention> prefixes = new TreeMap<>();
    private final Model model;
    private final Map<Object, Long> dueSince = new HashMap<>();

    ModelRetention(Model model) {
        this.model = model;
    }

    Retention of(String name) {
        ModelLog log = model.logs.get(name);
        if (log != null && log.retention != null) {
            return log.retention;
        }
        return prefixes.descendingMap().entrySet().stream()
                .filter(rule -> name.startsWith(rule.getKey()))
                .findFirst()
                .map(rule -> rule.getValue().asInherited())
                .orElse(Retention.NONE);
    }

    boolean isTooOld(ModelLog log, long nowMillis) {
        long age = of(log.name).ageMillis();
        return age > 0 && !log.records.isEmpty() && log.records.getFirst().timeMillis <= nowMillis - age;
    }

    private boolean exceeds(ModelLog log, long nowMillis) {
        Retention limits = of(log.name);
        return (limits.records() > 0 && log.records.size() > limits.records())
                || (limits.bytes() > 0 && log.bytes() > limits.bytes())
                || (!model.pause.expiry() && isTooOld(log, nowMillis));
    }

    private boolean isHeld(ModelRecord record) {
        return model.cursors.all.values().stream()
                .anyMatch(cursor ->
                        cursor.holdsRetention && cursor.owed.contains(record) && !record.content.isRedacted());
    }

    void requireRemovable(ModelLog log, long nowMillis) {
        ModelRecord first = log.records.getFirst();
        Check.KEPT_MEANS_KEPT.require(
                exceeds(log, nowMillis), () -> first + " was removed under " + of(log.name) + " and " + model.pause);
        Check.KEPT_MEANS_KEPT.require(
                !of(log.name).waitsForCursors() || !isHeld(first),
                () -> first + " was removed before a cursor had passed it");
    }

    void requireConsumed(ModelLog log) {
        Check.KEPT_MEANS_KEPT.require(
                log.records.stream().noneMatch(this::isHeld),
                () -> log.name + " was deleted before a cursor had passed it");
    }

    boolean isDeletable(ModelLog log) {
        return log.records.isEmpty()
                && of(log.name).deletesEmptyLog()
                && !model.pause.expiry()
                && model.cursors.all.keySet().stream()
                        .noneMatch(cursor -> cursor.logs().equals(LogSelector.log(log.name)));
    }

    /** Call when no timer is due. A queue holds all records from its oldest open job on, so this goes by the stored positions. */
    void requireInTime(List<LogView.Cursor> cursors, long nowMillis, long delayMillisMax) {
        Set<Object> due = new LinkedHashSet<>();
        for (ModelLog log : model.logs.values()) {
            ModelRecord first = log.records.peekFirst();
            if (first == null && isDeletable(log)) {
                due.add("the empty log " + log.name + " with the ID " + log.id);
            } else if (first != null
                    && exceeds(log, nowMillis)
                    && !(of(log.name).waitsForCursors()
                            && cursors.stream()
                                    .anyMatch(cursor -> cursor.holdsRetention()
                                            && cursor.after() < first.sequence
                                            && first.matches(cursor.id().logs(), cursor.tag())))) {
                due.add(first);
            }
        }
        dueSince.keySet().retainAll(due);
        // Work that was paused by size does not count, because its timer is paused too.
        due.stream()
                .filter(_ -> !model.pause.expiry())
                .forEach(item -> Check.DUE_WORK_IS_DONE.require(
                        nowMillis - dueSince.computeIfAbsent(item, _ -> nowMillis) <= delayMillisMax,
                        () -> item + " is not removed"));
    }
}
