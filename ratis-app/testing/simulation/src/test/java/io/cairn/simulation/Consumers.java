package io.cairn.simulation;

import io.cairn.api.log.CursorName;
import io.cairn.client.CairnException;
import io.cairn.client.LogRecord;
import io.cairn.client.NonRetryableException;
import io.cairn.common.Shard;
import io.cairn.server.logs.LogWire;
import io.cairn.store.command.Envelope;
import io.cairn.store.logs.AcquireCursor;
import io.cairn.store.logs.ClaimCursor;
import io.cairn.store.logs.DeleteCursor;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.MoveCursor;
import io.cairn.store.logs.ReserveCursor;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs real engines on three cursors or queues. The first word of a record's value says how their handlers treat it. */
final class Consumers {
    static final List<String> BAD_KINDS =
            List.of("flaky", "flaky", "poison", "poison", "malformed", "slow", "hung", "killer");

    private static final String POISON = "the record is poisoned";
    private static final int RECOVERY_MILLIS = 120_000;

    private record Group(Instance.Kind kind, Instance.Options options, List<Instance> instances) {
        CursorId id() {
            return LogWire.cursor(options.cursor);
        }

        Stream<Instance> alive() {
            return instances.stream().filter(Instance::isAlive);
        }
    }

    private enum Phase {
        FAULTY,
        POISONED,
        HEALTHY
    }

    private final Simulation run;
    private final Dice dice;
    private final List<Group> groups = new ArrayList<>();
    private Phase phase = Phase.FAULTY;
    private boolean losesMessages;

    Consumers(Simulation run) {
        this.run = run;
        this.dice = run.dice;
        Dice fixed = new Dice(run.setup.seed + 1);
        for (int i = 0, count = fixed.of(1, 1, 2, 3); i < count; i++) {
            groups.add(group(fixed, i));
        }
    }

    private static Group group(Dice dice, int index) {
        Instance.Kind kind = dice.of(List.of(Instance.Kind.values()));
        String logs = index == 2 ? "dead-letter/c0" : dice.word("in/", "in/", "in/", "in/0", "ro/", "ro/0");
        CursorName.Builder cursor = CursorName.newBuilder().setName("c" + index).setTag(dice.word("", "", "t0"));
        Instance.Options options = new Instance.Options();
        options.cursor = (logs.endsWith("/") ? cursor.setPrefix(logs) : cursor.setLog(logs)).build();
        boolean hasShards = kind == Instance.Kind.CONSUMER && logs.endsWith("/");
        options.shards = hasShards ? dice.of(1, 1, 2) : 1;
        options.concurrency = hasShards || kind == Instance.Kind.WORKER ? dice.of(1, 3) : 1;
        options.batchSize = kind == Instance.Kind.CONSUMER ? dice.of(1, 1, 4) : 1;
        options.maxAttempts = dice.of(2, Integer.MAX_VALUE);
        options.handlerTimeout = Duration.ofSeconds(1);
        options.maxBackoff = Duration.ofSeconds(dice.of(2, 20));
        options.leaseSeconds = 3;
        options.skipsRemoved = dice.chance(0.3);
        return new Group(kind, options, new ArrayList<>());
    }

    void start() {
        Group group = dice.of(groups);
        if (group.kind == Instance.Kind.CONSUMER && group.id().logs().isPrefix() && dice.chance(0.2)) {
            group.options.shards = Math.min(4, 2 * group.options.shards);
        }
        if (group.alive().count() < 2) {
            start(group, new Dice(dice.below(1 << 30)));
            run.advance(dice.of(0, 30, 300));
        }
    }

    private void start(Group group, Dice own) {
        if (group.options.skipsRemoved) {
            run.operator.finalizeUpgrade();
        }
        Link link = new Link(run.peer, Peer.APP, () -> Duration.ofMillis(own.of(1, 1, 3, 20)));
        link.pageRecordsMax = own.of(1, 3, 100);
        link.fates =
                () -> losesMessages && own.chance(0.15) ? own.of(List.of(Link.Fate.values())) : Link.Fate.DELIVERED;
        finalizeFor(group.options.cursor.getTag());
        group.instances.add(new Instance(
                group.kind,
                group.options,
                run.time,
                link,
                (instance, records, call) -> plan(group, instance, records, call.attempt(), own)));
    }

    private Instance.Plan plan(Group group, Instance instance, List<LogRecord> records, long attempt, Dice own) {
        Set<String> kinds = records.stream()
                .map(record -> record.value().text().split(" ", 2)[0])
                .collect(Collectors.toSet());
        boolean isFaulty = phase == Phase.FAULTY;
        if (isFaulty && kinds.contains("killer")) {
            instance.crash();
        }
        int millis = isFaulty && (kinds.contains("slow") || kinds.contains("hung"))
                ? own.of(800, 6000)
                : own.of(0, 0, 5, 40);
        return new Instance.Plan(Duration.ofMillis(millis), !kinds.contains("hung"), () -> {
            if (kinds.contains("malformed")) {
                throw new NonRetryableException("the record is malformed");
            }
            if (phase != Phase.HEALTHY && (kinds.contains("poison") || (kinds.contains("flaky") && attempt < 2))) {
                throw new IllegalStateException(POISON);
            }
            return records.stream()
                    .map(record -> Instance.append("out/" + group.id().name(), Long.toString(record.sequence())))
                    .toList();
        });
    }

    private Optional<Instance> anyInstance() {
        return dice.any(groups.stream().flatMap(Group::alive));
    }

    void stop() {
        anyInstance().ifPresent(instance -> instance.engine.stop());
    }

    void crash() {
        anyInstance().ifPresent(Instance::crash);
    }

    void toggleLosses() {
        losesMessages = !losesMessages;
    }

    private CursorId anyCursor() {
        return dice.any(run.model().cursors.all.keySet().stream().filter(_ -> dice.chance(0.8)))
                .orElseGet(() -> dice.of(groups).id());
    }

    /** Acquires a cursor without a lease, as the command line does, and commits some records. */
    void readByCursor() {
        CursorId id = new CursorId(
                dice.chance(0.6) ? LogSelector.prefix("in/") : LogSelector.log("in/0"), ModelCursors.MANUAL);
        String tag = run.setup.seed % 2 == 0 ? "" : "t0";
        finalizeFor(tag);
        if (run.peer.apply(new AcquireCursor(id, OptionalLong.empty(), tag)) instanceof Outcome.Cursor acquired) {
            dice.any(run.model().cursors.all.get(id).owed.stream())
                    .filter(_ -> dice.chance(0.7))
                    .ifPresent(record -> run.peer.apply(new MoveCursor(id, acquired.epoch(), record.sequence)));
        }
    }

    void skipRemoved() {
        run.operator.finalizeUpgrade();
        run.peer.apply(new ClaimCursor.SkipRemoved(anyCursor(), 0));
    }

    void manage() {
        CursorId id = anyCursor();
        int choice = dice.below(5);
        if (choice < 2) {
            run.operator.finalizeUpgrade();
            run.peer.apply(new Envelope(new ReserveCursor(id), choice == 0 ? Peer.ROOT : Peer.APP, null));
        } else if (choice == 2) {
            run.peer.apply(new ClaimCursor.Protect(id));
        } else if (choice == 3 || !exists(id)) {
            run.peer.apply(new DeleteCursor(id));
        } else {
            run.peer.apply(new AcquireCursor(id, OptionalLong.of(run.anySequence())));
        }
    }

    private boolean exists(CursorId id) {
        ModelCursor cursor = run.model().cursors.all.get(id);
        return cursor != null && cursor.kind != ModelCursor.Kind.RESERVATION;
    }

    /** Once the other faults end, only poisoned records may be left, and must be reported. Then the poison ends too. */
    void requireProgress() {
        losesMessages = false;
        List<Group> used =
                groups.stream().filter(group -> !group.instances.isEmpty()).toList();
        for (Phase next : List.of(Phase.POISONED, Phase.HEALTHY)) {
            phase = next;
            for (int waited = 0; !used.stream().allMatch(this::isSettled); waited += 500) {
                Check.PROGRESS.require(
                        waited < RECOVERY_MILLIS,
                        () -> phase + ": "
                                + used.stream()
                                        .filter(group -> !isSettled(group))
                                        .map(this::describe)
                                        .toList());
                used.forEach(this::attend);
                run.advance(500);
                run.checkTimers();
            }
        }
    }

    /** Does what the reported state tells an operator to do. */
    private void attend(Group group) {
        if (!exists(group.id())) {
            run.peer.apply(new ReserveCursor(group.id()));
        }
        if (shards(group).anyMatch(shard -> shard.gap() != null)) {
            run.peer.apply(new ClaimCursor.SkipRemoved(group.id(), 0));
        }
        if (group.alive().findAny().isEmpty()) {
            start(group, new Dice(group.instances.size()));
        }
    }

    private Stream<LogView.Cursor> shards(Group group) {
        return run.model().facts.cursors().stream()
                .filter(shard -> shard.id().with(Shard.ALL).equals(group.id()));
    }

    private boolean isSettled(Group group) {
        return exists(group.id())
                && shards(group).allMatch(shard -> {
                    List<ModelRecord> open = run.model()
                            .cursors
                            .all
                            .get(group.id())
                            .open()
                            .filter(record -> shard.id().logs().matches(record.log))
                            .toList();
                    Stream<ModelRecord> blocking =
                            open.stream().limit(group.kind == Instance.Kind.WORKER ? open.size() : 1);
                    return open.isEmpty()
                            || (phase == Phase.POISONED
                                    && blocking.allMatch(
                                            record -> record.content.value().startsWith("poison"))
                                    && group.alive()
                                            .anyMatch(instance -> instance.engine
                                                    .problems()
                                                    .toString()
                                                    .contains(POISON)));
                });
    }

    private String describe(Group group) {
        ModelCursor cursor = run.model().cursors.all.get(group.id());
        return group.kind + " of " + group.id() + " owes "
                + (cursor == null ? "everything" : cursor.open().toList()) + ", and reports "
                + group.alive().map(instance -> instance.engine.problems()).toList();
    }

    /** An engine may stop only because its cursor cannot be used. */
    void requireNoneFailed() {
        groups.stream()
                .flatMap(group -> group.instances.stream())
                .map(instance -> instance.engine.stopped())
                .filter(CompletableFuture::isCompletedExceptionally)
                .map(CompletableFuture::exceptionNow)
                .filter(failure -> !(failure instanceof CairnException))
                .findFirst()
                .ifPresent(failure -> {
                    throw new Violation(Check.NOTHING_THROWS, "an engine has failed", failure);
                });
    }

    private void finalizeFor(String tag) {
        if (!tag.isEmpty()) {
            run.operator.finalizeUpgrade();
        }
    }
}
