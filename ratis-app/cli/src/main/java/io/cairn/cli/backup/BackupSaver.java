package io.cairn.cli.backup;

import io.cairn.cli.backup.BackupTarget.Added;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.command.StoreProcess;
import io.cairn.cli.command.StoreReport;
import io.cairn.cli.text.ByteSize;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Backups;
import io.cairn.client.admin.Backups.BackupSaved;
import io.cairn.common.GoDuration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Saves the state of the connected peer as a verified backup.
 *
 * @param timeout for the peer to send a backup
 */
record BackupSaver(CairnClient client, Console console, Duration timeout) {
    private static final Duration UPDATE_INTERVAL = Duration.ofMillis(200);
    private static final int PERCENT = 100;

    /** @param report the verification result */
    record Result(BackupSaved saved, StoreReport report, Added added) {
        String name() {
            return DirectoryBackups.name(saved.directory());
        }

        void describe(Consumer<String> lines) {
            lines.accept("saved " + added.path());
            lines.accept("revision " + saved.revision() + " of " + saved.peer() + ", "
                    + amount(saved.files(), saved.bytes()) + ", of which "
                    + amount(saved.receivedFiles(), saved.receivedBytes()) + " were new"
                    + (added.isRemote() ? "; uploaded " + amount(added.uploadedFiles(), added.uploadedBytes()) : ""));
            lines.accept("verified: opened, and its hash " + report.text("hash") + " matches that of " + saved.peer()
                    + (added.isRemote() ? "; all its files were read back from the store" : ""));
        }

        private static String amount(int files, long bytes) {
            return files + " files, " + ByteSize.format(bytes);
        }

        Json json() {
            Json json = new Json()
                    .put("path", added.path())
                    .put("peer", saved.peer())
                    .put("revision", saved.revision())
                    .put("files", saved.files())
                    .put("bytes", saved.bytes())
                    .put("received_files", saved.receivedFiles())
                    .put("received_bytes", saved.receivedBytes());
            if (added.isRemote()) {
                json.put("uploaded_files", added.uploadedFiles()).put("uploaded_bytes", added.uploadedBytes());
            }
            return json.put("hash", report.text("hash")).put("verified", report.time("verified"));
        }
    }

    Result save(Peer peer, BackupTarget target) throws IOException {
        BackupSaved saved = receive(peer, target);
        return new Result(saved, verify(saved.directory()), target.add(saved.directory(), console::error));
    }

    /** Deletes the backup if verification fails; the next attempt takes a new one. */
    private StoreReport verify(Path backup) throws IOException {
        try {
            return StoreProcess.verify(console, backup);
        } catch (CliException e) {
            Backups.delete(backup);
            throw new IOException("the new backup was deleted, since it could not be verified: " + e.getMessage(), e);
        }
    }

    private BackupSaved receive(Peer peer, BackupTarget target) throws IOException {
        ProgressLine line = new ProgressLine(console, UPDATE_INTERVAL);
        long start = System.nanoTime();
        try {
            return client.backups()
                    .save(
                            peer.endpoint(),
                            target.directory(),
                            timeout,
                            (done, total) -> line.update(() -> progress(peer, done, total, System.nanoTime() - start)));
        } catch (IOException e) {
            throw new IOException(
                    "cannot write the backup to " + target.directory() + ": " + CliException.describe(e), e);
        } finally {
            line.end();
        }
    }

    private static String progress(Peer peer, long done, long total, long nanos) {
        double rate = done * (double) TimeUnit.SECONDS.toNanos(1) / nanos;
        long left = rate > 0 ? (long) Math.ceil((total - done) / rate) : 0;
        return String.format(
                Locale.ROOT,
                "saving from %s: %s of %s (%d%%), %s/s, %s left",
                peer.label(),
                ByteSize.format(done),
                ByteSize.format(total),
                total == 0 ? PERCENT : done * PERCENT / total,
                ByteSize.format((long) rate),
                GoDuration.format(Duration.ofSeconds(left)));
    }
}
