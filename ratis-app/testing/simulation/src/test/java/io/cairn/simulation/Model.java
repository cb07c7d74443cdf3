package io.cairn.simulation;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import io.cairn.store.cluster.ReleaseHold;
import io.cairn.store.command.Action;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.CancelAppend;
import io.cairn.store.logs.CursorWrite;
import io.cairn.store.logs.DelayAppend;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.logs.Erase;
import io.cairn.store.logs.InheritRetention;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.Redact;
import io.cairn.store.logs.Retain;
import io.cairn.store.logs.RetainPrefix;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.ImportKeys;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Retention;
import io.cairn.store.sessions.ForgetResults;
import io.cairn.store.sessions.RetainIdempotencyKeys;
import io.cairn.store.sessions.WriteAll;
import io.cairn.store.timer.RestorePause;
import io.cairn.store.users.EnableAuth;
import io.cairn.store.users.GrantRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the logs must contain, as lists in memory. It follows the entries, and checks each outcome and each removal. */
final class Model {
    record Delayed(String log, long id, long dueMillis, List<ModelRecord> records) {}

    record Deletion(String log, long at) {}

    /** All records in commit order, including those that were removed. */
    final List<ModelRecord> records = new ArrayList<>();

    final Map<String, ModelLog> logs = new TreeMap<>();
    final List<Deletion> deletions = new ArrayList<>();
    final List<Delayed> delayed = new ArrayList<>();

    /** The due times of the state machine's timers. */
    final Map<String, Long> timers = new TreeMap<>();

    final NavigableMap<Bytes, Bytes> machineKeys = new TreeMap<>();

    /** The users with the role root. */
    final Set<String> roots = new HashSet<>();

    /** The secrets that any record has had, and those of them that a purge has promised to be gone. */
    final Set<String> secrets = new HashSet<>();

    final Set<String> purged = new HashSet<>();

    final ModelCursors cursors = new ModelCursors(this);
    final ModelRetention retention = new ModelRetention(this);
    final Retries retries = new Retries();
    RestorePause pause = RestorePause.NONE;
    boolean isFinalized;

    /** The state after the last entry, or after the current one while that is applied. */
    Facts facts;

    /** A lower bound for the last sequence number. The real numbers of new records replace it after each entry. */
    private long sequence;

    Stream<ModelRecord> existing() {
        return records.stream().filter(ModelRecord::exists);
    }

    /** @param afterTimers null if no timer was due */
    void apply(Facts afterTimers, Envelope sent, Outcome outcome, Map<String, Machine.Call> calls, Facts after) {
        int known = records.size();
        facts = after;
        if (afterTimers != null) {
            runTimers(afterTimers, calls);
            learnSequences(records.subList(known, records.size()), afterTimers);
        }
        Check.NOTHING_THROWS.require(
                !(outcome instanceof Outcome.Rejected rejected && rejected.reason() == Outcome.Reason.INTERNAL),
                () -> sent + " has failed");
        if (!retries.repeats(sent.id(), outcome)) {
            new Commands(sent.user(), calls).apply(sent.command(), outcome);
        }
        cursors.commit();
        trimTo(after);
        learnSequences(records.subList(known, records.size()), after);
        compare(after);
    }

    private void runTimers(Facts after, Map<String, Machine.Call> calls) {
        for (ModelLog log : List.copyOf(logs.values())) {
            Facts.Log stored = after.logs().get(log.name);
            if (stored == null || stored.id() != log.id) {
                trimByRetention(log, log.next);
                Check.KEPT_MEANS_KEPT.require(retention.isDeletable(log), () -> log.name + " was deleted");
                delete(log);
            }
        }
        List<Delayed> fired = delayed.stream()
                .filter(append -> !after.delayed().contains(append.id))
                .sorted(Comparator.comparingLong(Delayed::dueMillis)
                        .thenComparing(Delayed::log)
                        .thenComparingLong(Delayed::id))
                .toList();
        for (Delayed append : fired) {
            requireDue(append.dueMillis, append);
            delayed.remove(append);
            append(append.log, append.records);
        }
        // A call is undone if the store is full, and its timer then stays.
        calls.forEach((id, call) -> {
            if (timers.containsKey(id) && !after.timers().contains(id)) {
                requireDue(timers.remove(id), id);
                call.replay(this);
            }
        });
        trimTo(after);
    }

    private void requireDue(long dueMillis, Object timer) {
        Check.KEPT_MEANS_KEPT.require(
                dueMillis <= facts.timeMillis() && !pause.timers(), () -> timer + " has fired early");
    }

    /** Returns the position of the first record. */
    long append(String name, List<ModelRecord> added) {
        ModelLog log = logs.computeIfAbsent(name, ModelLog::new);
        for (ModelRecord record : added) {
            record.position = log.next++;
            record.sequence = ++sequence;
            record.timeMillis = facts.timeMillis();
            log.records.add(record);
            log.last = record;
            records.add(record);
            cursors.appended(record);
            remember(record);
        }
        return log.next - added.size();
    }

    void delay(String log, long id, long dueMillis, List<ModelRecord> waiting) {
        delayed.add(new Delayed(log, id, Math.max(dueMillis, facts.timeMillis()), waiting));
        waiting.forEach(this::remember);
    }

    private void remember(ModelRecord record) {
        secrets.addAll(record.content.secrets());
        record.content.secrets().forEach(purged::remove);
    }

    boolean cancel(String log, long id) {
        return delayed.removeIf(append -> append.log.equals(log) && append.id == id);
    }

    void redact(String log, long position, Predicate<String> keepsTag) {
        logs.get(log).records.stream()
                .filter(record -> record.position == position)
                .forEach(record -> redact(record, keepsTag));
    }

    private void redact(ModelRecord record, Predicate<String> keepsTag) {
        record.content = record.content.redacted(keepsTag);
        cursors.redacted(record);
    }

    Optional<ModelRecord> conflict(TagCondition condition) {
        return existing()
                .filter(record -> record.sequence > condition.after()
                        && record.matches(LogSelector.of(condition), condition.tag()))
                .findFirst();
    }

    private void trimTo(Facts stored) {
        stored.logs().forEach((name, log) -> {
            Check.READS_EQUAL_THE_MODEL.require(logs.containsKey(name), () -> "nothing has created " + name);
            logs.get(name).id = log.id();
            trimByRetention(logs.get(name), log.info().first());
        });
    }

    private void trimByRetention(ModelLog log, long before) {
        while (log.first() < Math.min(before, log.next)) {
            retention.requireRemovable(log, facts.timeMillis());
            trim(log, log.first() + 1);
        }
    }

    private void trim(ModelLog log, long before) {
        while (log.first() < before) {
            log.records.removeFirst().removedAt = facts.lastSequence();
        }
    }

    private void delete(ModelLog log) {
        trim(log, log.next);
        logs.remove(log.name);
        deletions.add(new Deletion(log.name, facts.lastSequence()));
        cursors.deleted(log.name);
    }

    private void learnSequences(List<ModelRecord> added, Facts stored) {
        Iterator<LogView.LogRecord> read = stored.appended().iterator();
        long last = 0;
        for (ModelRecord record : added) {
            record.sequence =
                    record.exists() && read.hasNext() ? read.next().sequence() : Math.max(record.sequence, last + 1);
            last = record.sequence;
        }
        Check.READS_EQUAL_THE_MODEL.requireEqual(
                added.stream()
                        .filter(ModelRecord::exists)
                        .map(ModelRecord::place)
                        .toList(),
                stored.appended().stream().map(ModelRecord.LogPlace::of).toList(),
                () -> "the new records");
        sequence = stored.lastSequence();
    }

    private void compare(Facts stored) {
        Check.READS_EQUAL_THE_MODEL.requireEqual(
                logs.values().stream()
                        .map(log -> new LogInfo(log.name, log.first(), log.next, log.bytes(), retention.of(log.name)))
                        .toList(),
                stored.logs().values().stream().map(Facts.Log::info).toList(),
                () -> "the logs");
        Check.READS_EQUAL_THE_MODEL.requireEqual(
                delayed.stream().map(Delayed::id).collect(Collectors.toSet()),
                stored.delayed(),
                () -> "the delayed appends");
        Check.READS_EQUAL_THE_MODEL.requireEqual(timers.keySet(), stored.timers(), () -> "the timers");
        Check.READS_EQUAL_THE_MODEL.requireEqual(
                machineKeys, stored.machineKeys(), () -> "the keys of the state machine");
        cursors.compare(stored.cursors());
    }

    /** Returns the earliest time at which a delayed append or a timer is due. */
    long nextDueMillis() {
        return Stream.concat(delayed.stream().map(Delayed::dueMillis), timers.values().stream())
                .min(Long::compare)
                .orElse(Long.MAX_VALUE);
    }

    void restored(long nowMillis, Facts after, RestorePause stored) {
        pause = new RestorePause(
                logs.values().stream().anyMatch(log -> retention.isTooOld(log, nowMillis)),
                nextDueMillis() <= nowMillis);
        Check.KEPT_MEANS_KEPT.requireEqual(pause, stored, () -> "the pause after a restore");
        facts = after;
        sequence = after.lastSequence();
        compare(after);
    }

    /** Call when a purge begins. */
    void purge() {
        purged.addAll(secrets);
        Stream.concat(existing(), delayed.stream().flatMap(append -> append.records.stream()))
                .forEach(record -> record.content.secrets().forEach(purged::remove));
    }

    /** Applies the commands of one entry. */
    private final class Commands {
        private final String user;
        private final Map<String, Machine.Call> calls;

        Commands(String user, Map<String, Machine.Call> calls) {
            this.user = user;
            this.calls = calls;
        }

        void apply(Command command, Outcome outcome) {
            if (outcome instanceof Outcome.Submitted batch) {
                List<? extends Command> parts = command instanceof WriteAll all ? all.parts() : command.parts();
                IntStream.range(0, batch.outcomes().size())
                        .forEach(i -> apply(parts.get(i), batch.outcomes().get(i)));
            } else if (!(outcome instanceof Outcome.Failure)) {
                command.visit(outcome, this::succeeded);
            } else if (command instanceof Append append) {
                check(append, outcome);
            }
        }

        private void succeeded(Action action, Outcome outcome) {
            switch (action) {
                case Append append -> append(append, (Outcome.Appended) outcome);
                case DelayAppend later -> {
                    long id = ((Outcome.Appended) outcome).sequence();
                    if (!retries.repeats(later.key(), id, facts.timeMillis())) {
                        delay(
                                later.log(),
                                id,
                                later.millis() + (later.isAbsolute() ? 0 : facts.timeMillis()),
                                ModelRecord.of(later.log(), later.records()));
                    }
                }
                case CancelAppend cancel ->
                    Check.OUTCOMES_ARE_TRUE.require(
                            cancel(cancel.log(), cancel.id()), () -> cancel + " has found something");
                case Trim trim -> Optional.ofNullable(logs.get(trim.log())).ifPresent(log -> trim(log, trim.before()));
                case DeleteLog deletion ->
                    Optional.ofNullable(logs.get(deletion.log())).ifPresent(log -> {
                        if (!deletion.forced()) {
                            retention.requireConsumed(log);
                        }
                        delete(log);
                    });
                case Retain retain -> {
                    consent(LogSelector.log(retain.log()), retention.of(retain.log()), retain.retention());
                    logs.computeIfAbsent(retain.log(), ModelLog::new).retention = retain.retention();
                }
                case InheritRetention inherit ->
                    Optional.ofNullable(logs.get(inherit.log())).ifPresent(log -> log.retention = null);
                case RetainPrefix rule -> {
                    consent(
                            LogSelector.prefix(rule.prefix()),
                            retention.prefixes.getOrDefault(rule.prefix(), Retention.NONE),
                            rule.retention().orElse(Retention.NONE));
                    retention.prefixes.compute(
                            rule.prefix(), (_, _) -> rule.retention().orElse(null));
                }
                case Redact redact -> redact(redact.log(), redact.position(), redact.keptTags()::contains);
                case Erase erase -> erase(erase, (Outcome.Erased) outcome);
                case CursorWrite write -> cursors.apply(write, outcome, user);
                case Submit submit -> submit(submit);
                case ImportKeys keys ->
                    keys.keys()
                            .forEach(key -> Check.KEPT_MEANS_KEPT.requireEqual(
                                    key.getValue(),
                                    machineKeys.computeIfAbsent(key.getKey(), _ -> key.getValue()),
                                    () -> "the imported value"));
                case GrantRole grant when grant.role().equals("root") -> roots.add(grant.user());
                case Upgrade upgrade -> isFinalized = upgrade.clusterVersion() >= ClusterVersion.V2_1;
                case EnableAuth _ -> cursors.isSecured = true;
                case ReleaseHold _ -> pause = RestorePause.NONE;
                case RetainIdempotencyKeys keys -> retries.keyMillis = Math.min(retries.keyMillis, keys.millis());
                case ForgetResults _ -> retries.isPurged = true;
                default -> {
                    // If any other command changes a log or a cursor, the comparison after the entry fails.
                }
            }
        }

        private void consent(LogSelector selected, Retention before, Retention after) {
            if (after.waitsForCursors() && !before.waitsForCursors()) {
                cursors.protectAll(selected);
            }
        }

        private void append(Append append, Outcome.Appended outcome) {
            if (!retries.repeats(append.key(), outcome.sequence(), facts.timeMillis())) {
                check(append, outcome);
                long position = Model.this.append(append.log(), ModelRecord.of(append.log(), append.records()));
                Check.OUTCOMES_ARE_TRUE.requireEqual(position, outcome.first(), () -> "the position of " + append);
            }
        }

        private void check(Append append, Outcome outcome) {
            ModelLog log = logs.getOrDefault(append.log(), new ModelLog(""));
            boolean isMisplaced = (append.expected() != 0 && append.expected() != log.next)
                    || (append.expectedSequence() != 0
                            && (log.last == null || append.expectedSequence() != log.last.sequence));
            long conflict = append.conditions().stream()
                    .flatMap(condition -> conflict(condition).stream())
                    .mapToLong(record -> record.sequence)
                    .findFirst()
                    .orElse(0);
            boolean isTrue = switch (outcome) {
                case Outcome.Appended _ -> !isMisplaced && conflict == 0;
                case Outcome.WrongPosition wrong -> isMisplaced && wrong.next() == log.next;
                case Outcome.TagConflict found -> found.sequence() == conflict;
                default -> true;
            };
            Check.OUTCOMES_ARE_TRUE.require(isTrue, () -> append + " has the outcome " + outcome);
        }

        private void submit(Submit submit) {
            Check.OUTCOMES_ARE_TRUE.require(
                    !cursors.isSecured
                            || roots.contains(user)
                            || (isFinalized && submit.body().text().startsWith("put ")),
                    () -> user + " has run " + submit);
            Machine.Call call = calls.get(submit.body().text());
            if (call == null) {
                Check.OUTCOMES_ARE_TRUE.require(retries.knows(submit.key()), () -> submit + " has not run");
            } else {
                retries.repeats(submit.key(), -facts.timeMillis() - records.size(), facts.timeMillis());
                call.replay(Model.this);
            }
        }

        private void erase(Erase erase, Outcome.Erased step) {
            Predicate<String> keeps = tag -> erase.keptTags().contains(tag)
                    || (erase.keptTags().contains("t*") && tag.startsWith("t") && !tag.equals(erase.tag()));
            boolean isAmongDelayed = step.more() && !step.afterLog().isEmpty();
            if (!erase.afterLog().isEmpty() || erase.after() == 0) {
                for (Delayed append : List.copyOf(delayed)) {
                    if (compare(append, erase.afterLog(), erase.after()) > 0
                            && (!isAmongDelayed || compare(append, step.afterLog(), step.after()) <= 0)) {
                        eraseDelayed(append, erase, keeps);
                    }
                }
            }
            long from = erase.afterLog().isEmpty() ? erase.after() : 0;
            long through = isAmongDelayed ? 0 : step.more() ? step.after() : Long.MAX_VALUE;
            existing()
                    .filter(record -> record.sequence > from
                            && record.sequence <= through
                            && isOriginalOrCopy(record, erase.logs(), erase.tag()))
                    .forEach(record -> redact(record, keeps));
        }

        private static int compare(Delayed append, String log, long id) {
            return append.log.equals(log) ? Long.compare(append.id, id) : append.log.compareTo(log);
        }

        private void eraseDelayed(Delayed append, Erase erase, Predicate<String> keeps) {
            List<ModelRecord> found = append.records.stream()
                    .filter(record -> record.matches(erase.logs(), erase.tag()))
                    .toList();
            found.forEach(record -> record.content = record.content.redacted(keeps));
            if (!found.isEmpty()
                    && append.records.stream()
                            .allMatch(record -> record.content.isRedacted()
                                    && record.content.tags().isEmpty())) {
                delayed.remove(append);
            }
        }
    }

    static boolean isOriginalOrCopy(ModelRecord record, LogSelector logs, String tag) {
        return record.content.has(tag)
                && (logs.matches(record.log)
                        || logs.matches(record.content.headers().getOrDefault(NewRecord.ORIGIN_LOG, record.log)));
    }
}
