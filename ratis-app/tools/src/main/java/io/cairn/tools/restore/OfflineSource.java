package io.cairn.tools.restore;

import io.cairn.common.CloseStack;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Verification;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.IdentityFile;
import io.cairn.consensus.directory.SurvivingDirectory;
import io.cairn.server.etcd.snapshotfile.SnapshotReader;
import io.cairn.server.machine.MachineJournal;
import io.cairn.server.machine.ReplayDriver;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.backup.Backup;
import io.cairn.store.batch.CommittedEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.offline.Inspection;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.OfflineStore.Kind;
import io.cairn.tools.restore.OfflineStore.Origin;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.BucketBackups;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.ReadOnlyBackups;
import io.cairn.tools.storage.RestoreSource;
import io.cairn.tools.storage.S3Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Opens stored data without a cluster, and changes nothing where it is stored. Thread-safe.
 *
 * @param path a snapshot, a stopped peer's data directory, a snapshot file, one backup, or a location of backups. A
 *     location stands for its latest state, which includes the archive.
 * @param staging holds the temporary files, and a backup that is fetched from S3
 */
public record OfflineSource(String path, RestoreOptions options, Staging staging, ToolListener listener) {
    /**
     * Opens the state at the point in time of the options. Blocks while entries are replayed.
     *
     * @throws ToolException if the files are corrupt or foreign, or a replay needs code that it may not run
     */
    public OfflineStore open() throws IOException {
        return open(options.machine().drivers());
    }

    /** Like {@link #open()}, but the replayed commands run on the given instance. */
    public OfflineStore openWith(StateMachine machine) throws IOException {
        return open(history -> ReplayDriver.substituting(machine, history));
    }

    private OfflineStore open(Function<ReplayDriver.History, ReplayDriver> code) throws IOException {
        Optional<BackupAddress> address = address();
        if (address.isEmpty() && options.at().isPresent()) {
            throw ToolException.badArguments("--at needs a continuous backup, and " + path + " is none");
        }
        if (address.isPresent()
                && (options.at().isPresent() || address.get().backup().isEmpty())) {
            return replayed(address.get(), code);
        }
        return isDataDirectory() ? ofPeer(code) : openFiles();
    }

    /** Opens the files alone, without the entries of a Raft log or an archive that follow them. */
    public OfflineStore openFiles() throws IOException {
        return opening((scratch, resources) -> new OfflineStore(locate(path, scratch, resources), scratch, resources));
    }

    /** Returns an archived entry, or nothing if the archive lacks it or it has no commands. */
    public Optional<CommittedEntry> archived(long clusterId, long index) throws IOException {
        try (BackupStore backups = backups(requireAddress())) {
            return backups.archive(clusterId)
                    .entry(index)
                    .filter(entry -> entry.hasCommands() && !entry.getSkipped())
                    .map(entry -> {
                        EntryId id = new EntryId(entry.getTerm(), index);
                        return new CommittedEntry(id, ArchiveReplay.decode(entry, id), 0);
                    });
        }
    }

    private boolean isDataDirectory() {
        return !S3Address.is(path) && new IdentityFile(Path.of(path)).exists();
    }

    private Optional<BackupAddress> address() {
        return isDataDirectory() || (!S3Address.is(path) && SavedBackup.isSnapshot(Path.of(path)))
                ? Optional.empty()
                : BackupAddress.parse(path);
    }

    BackupAddress requireAddress() {
        return address().orElseThrow(() -> new ToolException(path + " is no backup, and no location of backups"));
    }

    static BackupStore backups(BackupAddress address) throws IOException {
        return new ReadOnlyBackups(BackupStore.open(address.location()));
    }

    private OfflineStore replayed(BackupAddress address, Function<ReplayDriver.History, ReplayDriver> code)
            throws IOException {
        try (BackupStore backups = backups(address)) {
            RestorePlanner planner = RestorePlanner.of(backups, address);
            for (RestorePlan plan :
                    options.at().isPresent() ? planner.to(options.at().get()) : List.of(planner.latest())) {
                try {
                    return replayed(backups, address, plan, code, ArchiveReplay.Observer.NONE);
                } catch (ArchiveReplay.MissedException missed) {
                    listener.info(plan.backup().name() + " " + missed.getMessage());
                }
            }
            throw Replayer.missed(options.at().orElseThrow(), address);
        }
    }

    OfflineStore replayed(
            BackupStore backups,
            BackupAddress address,
            RestorePlan plan,
            Function<ReplayDriver.History, ReplayDriver> code,
            ArchiveReplay.Observer observer)
            throws IOException {
        return opening((scratch, resources) -> {
            OfflineStore opened =
                    new OfflineStore(locate(address.of(plan.backup()), scratch, resources), scratch, resources);
            try (ArchiveReader files = new ArchiveReader(backups.archive(plan.clusterId()), plan)) {
                new ArchiveReplay(files, plan.files().size(), options.at(), options.checkHash(), observer)
                        .replay(opened.store(), code, listener);
            }
            return opened;
        });
    }

    /** A peer that was killed has its last writes only in its Raft log. */
    private OfflineStore ofPeer(Function<ReplayDriver.History, ReplayDriver> code) throws IOException {
        return opening((scratch, resources) -> {
            SurvivingDirectory directory = resources.push(SurvivingDirectory.open(Path.of(path)));
            OfflineStore opened = new OfflineStore(originOf(directory), scratch, resources);
            new RaftLogTail(directory, resources.push(new MachineJournal(directory.path())), listener)
                    .replay(opened.store(), code);
            return opened;
        });
    }

    private Origin originOf(SurvivingDirectory directory) throws IOException {
        return new Origin(
                Kind.DATA_DIRECTORY,
                path,
                Inspection.live(directory.store()),
                directory.identity().clusterId(),
                Optional.empty());
    }

    private Origin locate(String source, Path scratch, CloseStack resources) throws IOException, StartRefusedException {
        if (isDataDirectory()) {
            return originOf(resources.push(SurvivingDirectory.open(Path.of(source))));
        }
        if (S3Address.is(source)) {
            S3Address address = S3Address.parse(source);
            try (BucketBackups bucket = BucketBackups.open(address)) {
                listener.progress("downloading the backup", 0, 1);
                Path fetched = RestoreSource.fetch(bucket, address, scratch).path();
                return originOf(
                        Kind.BACKUP,
                        address + DirectoryBackups.name(fetched),
                        fetched,
                        Backup.open(fetched).manifest());
            }
        }
        Path local = Path.of(source);
        if (SavedBackup.isSnapshot(local)) {
            Manifest manifest = Manifest.read(local.resolve(Manifest.NAME));
            Verification.shape(local, manifest);
            return originOf(Kind.SNAPSHOT, source, local, manifest);
        }
        local = RestoreSource.local(local).path();
        RestoreInput input = resources.push(
                RestoreInput.open(local, scratch.resolve("input"), new SnapshotReader.Options(true, false), listener));
        return input instanceof SavedBackup saved
                ? originOf(Kind.BACKUP, local.toString(), local, saved.backup().manifest())
                : new Origin(Kind.SNAPSHOT_FILE, source, input.files(), 0, Optional.empty());
    }

    private static Origin originOf(Kind kind, String name, Path directory, Manifest manifest) {
        return new Origin(
                kind, name, directory.resolve(Manifest.FILES), manifest.info().clusterId(), Optional.of(manifest));
    }

    private interface Opener {
        OfflineStore open(Path scratch, CloseStack resources) throws IOException, StartRefusedException;
    }

    private OfflineStore opening(Opener opener) throws IOException {
        CloseStack resources = new CloseStack();
        OfflineStore opened = null;
        try {
            ScratchDirectory scratch =
                    resources.push(new ScratchDirectory(staging.directory().resolve("offline")));
            opened = opener.open(Files.createDirectory(scratch.newPath("offline")), resources);
            return opened;
        } catch (CorruptSnapshotException | FaultException e) {
            throw OfflineStore.unreadable(path, e);
        } catch (StartRefusedException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        } finally {
            if (opened == null) {
                resources.close();
            }
        }
    }
}
