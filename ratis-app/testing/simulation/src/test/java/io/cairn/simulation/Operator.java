package io.cairn.simulation;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.cluster.ReleaseHold;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.cluster.Tick;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.logs.Erase;
import io.cairn.store.logs.InheritRetention;
import io.cairn.store.logs.Redact;
import io.cairn.store.logs.Retain;
import io.cairn.store.logs.RetainPrefix;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Retention;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.sessions.ForgetResults;
import io.cairn.store.timer.RestorePause;
import io.cairn.store.users.GrantPermission;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Removes and erases data, and causes the events in the life of a cluster. */
final class Operator {
    private record Backup(Path files, int history, List<Consumer<Model>> events) {}

    private final Simulation run;
    private final Peer peer;
    private final Dice dice;
    private final List<Backup> backups = new ArrayList<>();
    private boolean isFull;
    private String revoked;

    Operator(Simulation run) {
        this.run = run;
        this.peer = run.peer;
        this.dice = run.dice;
        if (run.setup.isSecured) {
            peer.secure("in/", "out/", "dead-letter/", "c0", "c1", "c2", ModelCursors.MANUAL);
            KeyRange range = KeyRange.prefix(Bytes.utf8(ModelCursors.READ_ONLY));
            peer.apply(new GrantPermission(
                    Peer.APP.user(), new Permission(Permission.Type.READ, range.start(), range.end())));
        }
    }

    private String log() {
        return dice.any(run.model().logs.keySet().stream()
                        .filter(log -> dice.chance(0.1) || run.setup.logs.contains(log)))
                .orElseGet(run.writers::log);
    }

    void trim() {
        String log = log();
        peer.apply(new Trim(log, run.anyPosition(log)));
    }

    void deleteLog() {
        peer.apply(new DeleteLog(log(), dice.chance(0.5)));
    }

    private Retention retention(boolean ofPrefix) {
        int kind = dice.below(6);
        return new Retention(
                kind <= 2 ? dice.of(1, 2, 5) : 0,
                kind == 3 ? dice.of(200, 1500) : 0,
                kind == 0 || kind >= 4 ? dice.of(1000, 3000, 20_000) : 0,
                dice.chance(0.5),
                ofPrefix && dice.chance(0.4),
                false);
    }

    void retain() {
        peer.apply(new Retain(run.writers.log(), dice.chance(0.2) ? Retention.NONE : retention(false)));
    }

    void retainPrefix() {
        peer.apply(new RetainPrefix(
                dice.word("in/", "in/", "in/1", "ro/", "x/"),
                dice.chance(0.15) ? Optional.empty() : Optional.of(retention(true))));
    }

    void inherit() {
        peer.apply(new InheritRetention(log()));
    }

    /** Promises about redaction, skipping and the cursors of tags hold from cluster version 10 on. */
    void finalizeUpgrade() {
        if (!run.model().isFinalized) {
            peer.apply(new Upgrade(ClusterVersion.latest(), null));
        }
    }

    void redact() {
        finalizeUpgrade();
        dice.any(run.model().existing().filter(record -> !record.log.startsWith("out/")))
                .ifPresent(record -> run.writers.send(
                        switch (dice.below(4)) {
                            case 0 -> new Submit(Bytes.utf8("redact " + record.log + " - " + record.position));
                            case 1 -> new Redact(record.log, record.position, record.sequence, List.of("t0"));
                            default -> new Redact(record.log, record.position, 0);
                        }));
    }

    /** Consumers keep running between the steps. */
    void erase() {
        finalizeUpgrade();
        LogSelector logs = run.writers.selector();
        String tag = run.writers.tag();
        List<String> kept = dice.of(List.of(List.<String>of(), List.<String>of(), List.of("t1"), List.of("t*")));
        Outcome.Erased step = new Outcome.Erased(0, 0, 0, 0, true, "", 0);
        for (int steps = 0; step.more(); steps++) {
            Check.PROGRESS.require(steps < 2000, () -> "the erasure does not end");
            run.advance(steps == 0 ? 0 : dice.of(0, 0, 0, 30));
            step = (Outcome.Erased) peer.apply(new Erase(logs, tag, kept, step.afterLog(), step.after()));
        }
        List<ModelRecord> left = Stream.concat(
                        run.model().existing(),
                        run.model().delayed.stream().flatMap(append -> append.records().stream()))
                .filter(record -> Model.isOriginalOrCopy(record, logs, tag) && !kept.contains(tag))
                .toList();
        Check.REMOVED_MEANS_GONE.require(left.isEmpty(), () -> "the erasure has left " + left);
        run.writers.forgetPerson();
    }

    /** Takes the steps of the server's purge that concern the store. */
    void purge() {
        finalizeUpgrade();
        run.recorder.record(Model::purge);
        peer.apply(new ForgetResults());
        while (peer.read(view -> view.logs().isSweeping())) {
            peer.apply(new Tick());
        }
        run.checks.requireGoneFromRows();
        if (dice.chance(0.05)) {
            run.coverage.saw("purged files");
            peer.store.tables().defragment(RewriteBudget.UNLIMITED);
            run.checks.requireGoneFrom(peer.backup());
        }
    }

    void outage() {
        peer.isDown = true;
        run.advance(dice.of(500, 4000));
        peer.isDown = false;
    }

    void toggleQuota() {
        isFull = !isFull;
        peer.apply(new SetAlarm(new Alarm(Peer.MEMBER, Alarm.Type.NOSPACE, false), isFull));
    }

    void togglePermission() {
        if (run.setup.isSecured && revoked == null) {
            revoked = dice.word("in/", "out/", "dead-letter/");
            peer.revoke(revoked);
        } else if (run.setup.isSecured) {
            peer.grant(revoked);
            revoked = null;
        }
    }

    void stepClock() {
        peer.clockOffsetMillis += dice.of(-3_600_000, -3000, 3000, 120_000, 90_000_000);
    }

    void backUp() {
        backups.add(new Backup(peer.backup(), peer.history, run.recorder.history()));
    }

    /** Without an earlier backup, time passes between a new one and its restore. */
    void restore() {
        if (backups.isEmpty()) {
            backUp();
            run.writers.append();
            run.advance(dice.of(50, 4000));
        }
        Backup backup = dice.of(backups);
        peer.restore(backup.files);
        run.recorder.restored(backup.events);
        run.reads.forgetBookmarks();
        run.coverage.saw(run.model().pause.toString());
        isFull = false;
    }

    void install() {
        Path snapshot = dice.any(backups.stream().filter(backup -> backup.history == peer.history))
                .map(Backup::files)
                .orElseGet(peer::backup);
        run.checks.requireSameAfter(() -> peer.install(snapshot));
    }

    /** Ends all faults of the cluster. */
    void heal() {
        finalizeUpgrade();
        peer.clockOffsetMillis += peer.nowMillis() - peer.clockMillis();
        if (isFull) {
            toggleQuota();
        }
        if (run.setup.isSecured) {
            Stream.of("in/", "out/", "dead-letter/").forEach(peer::grant);
        }
        if (!run.model().pause.equals(RestorePause.NONE)) {
            peer.apply(new ReleaseHold());
        }
    }

    boolean isFull() {
        return isFull;
    }
}
