package io.cairn.tools.undo;

import io.cairn.client.Header;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import io.cairn.tools.restore.KeyExport;
import io.cairn.tools.restore.ReplayMachine;
import io.cairn.tools.restore.Staging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Undoes changes to the keys under a prefix, while the cluster serves its clients. Saves all differences in the staging
 * directory before it begins to write. Calls block and fail like those of {@link PrefixHistory}. Not thread-safe.
 */
public record Revert(PrefixHistory keys, Changes changes, Staging staging, ReplayMachine machine) {
    /** A revert that runs no state machine if it replays an archive. */
    public Revert(PrefixHistory keys, Changes changes, Staging staging) {
        this(keys, changes, staging, ReplayMachine.NONE);
    }

    /**
     * The maximum age of a saved plan that is resumed. After this long, the same arguments probably refer to a new
     * incident.
     */
    private static final Duration PLAN_AGE_MAX = Duration.ofDays(1);

    /** Writes the old values. If a revert with the same arguments was interrupted, resumes that revert. */
    public RevertTotals run() throws IOException, InterruptedException {
        Header present = keys.present();
        SavedPlan plan = savedPlan(present);
        keys.requireWritePermission();
        SavedPlan.createDirectory(staging.directory());
        if (!isUnfinished(plan)) {
            save(plan, sink -> compare(present, sink));
        }
        keys.listener().info("writing; if this is interrupted, run it again with " + changes.arguments());
        RevertTotals totals = reverter(false).revert(plan::sendTo);
        plan.delete();
        return totals;
    }

    /** Reports what {@link #run} would do, and writes no key. */
    public RevertTotals dryRun() throws IOException, InterruptedException {
        Header present = keys.present();
        SavedPlan plan = savedPlan(present);
        if (isUnfinished(plan)) {
            return reverter(true).revert(plan::sendTo);
        }
        RevertTotals totals = reverter(true).revert(sink -> compare(present, sink));
        if (changes instanceof Changes.Since since && since.until().isEmpty()) {
            keys.listener().info("add --until=" + present.revision() + " to keep the keys that change after this plan");
        }
        return totals;
    }

    private SavedPlan savedPlan(Header present) {
        return SavedPlan.of(staging.directory(), present.clusterId() + " " + changes.arguments() + " " + keys.prefix());
    }

    private Reverter reverter(boolean dryRun) {
        return new Reverter(keys.client().kv(), keys.retry(), keys.listener(), changes.overwrites(), dryRun);
    }

    private boolean isUnfinished(SavedPlan plan) throws IOException {
        if (!plan.exists()) {
            return false;
        }
        if (plan.saved().isBefore(Instant.now().minus(PLAN_AGE_MAX))) {
            throw new ToolException("the same command was interrupted at " + plan.saved() + ". To start over, delete "
                    + plan.file() + "; to continue it, touch that file");
        }
        keys.listener()
                .info("continuing the unfinished run of " + plan.saved() + "; to start over, delete " + plan.file());
        return true;
    }

    private static void save(SavedPlan plan, KeyDiff.Source differences) throws IOException, InterruptedException {
        try {
            plan.save(differences);
        } catch (ToolException e) {
            throw e.hasBadArguments() ? e : new ToolException(e.getMessage() + "; nothing was written", e);
        }
    }

    private void compare(Header present, KeyDiff.Sink sink) throws IOException, InterruptedException {
        if (changes instanceof Changes.OfRevision one) {
            long revision = keys.revisionAt(Optional.of(new PointInTime.Revision(one.revision())), present);
            compare(revision - 1, revision, sink);
        } else if (changes instanceof Changes.Since since) {
            compare(since, present, sink);
        }
    }

    private void compare(Changes.Since since, Header present, KeyDiff.Sink sink)
            throws IOException, InterruptedException {
        long last = keys.revisionAt(since.until(), present);
        if (since.backup().isPresent()) {
            compareWithBackup(new SourceCheck(since.backup().get(), since.cluster(), present), since.to(), last, sink);
            return;
        }
        long first = keys.revisionAt(since.to(), present);
        if (first > last && since.until().isPresent()) {
            throw ToolException.badArguments("--until is before --to");
        }
        compare(first, Math.max(first, last), sink);
    }

    private void compare(long first, long last, KeyDiff.Sink sink) throws IOException, InterruptedException {
        new KeyComparison(keys.keysAt(first), keys.keysAt(last), true).run(keys.listener(), sink);
    }

    private void compareWithBackup(SourceCheck source, Optional<PointInTime> point, long last, KeyDiff.Sink sink)
            throws IOException, InterruptedException {
        Path file = SavedPlan.temporaryFile(SavedPlan.createDirectory(staging.directory()));
        try {
            KeyExport.Origin origin =
                    new KeyExport(staging, machine, keys.listener()).write(source.backup(), point, keys.prefix(), file);
            KeyDiff.Sink checked = source.guard(origin, last, sink);
            try (KeyFile before = new KeyFile(file)) {
                new KeyComparison(before, keys.keysAt(last), false).run(keys.listener(), checked);
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
