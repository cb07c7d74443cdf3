package io.cairn.tools.restore;

import io.cairn.common.Bytes;
import io.cairn.server.etcd.kv.KvResponses;
import io.cairn.server.etcd.snapshotfile.SnapshotReader;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.keys.RevisionTimes.Lookup;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PageRequest;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupChoice;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.RestorableRange;
import io.cairn.tools.storage.StoredBackup;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Reads keys out of a backup, for a revert. */
public record KeyExport(Staging staging, ReplayMachine machine, ToolListener listener) {
    /** The size of one page of keys, which bounds heap use. */
    private static final long PAGE_BYTES = 1 << 20;

    private static final int PAGE_KEYS = 10_000;

    /**
     * Writes the keys with a prefix to a file in ascending order, as length-delimited etcd KeyValue messages. Needs
     * space for a copy of the backup next to the file.
     *
     * @param source one backup, a snapshot file, or a location of backups
     * @param point the point in time to read; empty for the newest state
     * @return where the keys come from
     */
    public Origin write(String source, Optional<PointInTime> point, String prefix, Path file) throws IOException {
        KeyRange range = KeyRange.prefix(Bytes.utf8(prefix));
        Optional<BackupAddress> address = BackupAddress.parse(source);
        Origin origin = point.isPresent() && address.isPresent()
                ? writeMoment(source, address.get(), point.get(), range, file)
                : writeBackup(source, point, range, file);
        String state = point.orElse(null) instanceof PointInTime.Time time ? time.describe() : "the old state";
        listener.info(state + " is revision " + origin.revision() + " of the backup");
        return origin;
    }

    /** @param clusterId 0 for a snapshot file, which has no cluster ID */
    public record Origin(long clusterId, long revision) {}

    /**
     * Writes the keys as of a point in time. If a later backup still has that point in its history, the keys are read
     * from that backup. Otherwise the archive is replayed onto an earlier backup.
     */
    private Origin writeMoment(String source, BackupAddress address, PointInTime point, KeyRange range, Path file)
            throws IOException {
        try (BackupStore store = BackupStore.open(address.location())) {
            if (point.needsReplay()) {
                return replay(store, address, point, range, file);
            }
            try {
                if (address.backup().isPresent()) {
                    return writeBackup(source, Optional.of(point), range, file);
                }
                StoredBackup later = new BackupChoice(store, store.list()).firstAfter(point);
                RestorePlanner.of(store, address).requireMovingTime(later, point);
                return writeBackup(address.of(later), Optional.of(point), range, file);
            } catch (IOException | ToolException notInBackup) {
                if (RestorableRange.of(store, store.list(), corrupt -> {}).stream()
                        .noneMatch(RestorableRange::hasArchive)) {
                    throw notInBackup;
                }
                listener.info(notInBackup.getMessage() + "; trying the archive");
                return replay(store, address, point, range, file);
            }
        }
    }

    private Origin replay(BackupStore store, BackupAddress address, PointInTime point, KeyRange range, Path file)
            throws IOException {
        Replayer replayer =
                new Replayer(store, address, staging, new RestoreOptions(Optional.of(point), machine, true), listener);
        try (ScratchDirectory scratch = new ScratchDirectory(file)) {
            return replayer.replay(
                    RestorePlanner.of(store, address).to(point),
                    scratch.newPath("replay"),
                    (backup, state) -> write(state, Optional.empty(), range, file));
        }
    }

    private Origin writeBackup(String source, Optional<PointInTime> point, KeyRange range, Path file)
            throws IOException {
        return staging.local(source, found -> {
            listener.info("reading " + found.path().getFileName());
            try (RestoreInput input =
                    RestoreInput.open(found.path(), file, new SnapshotReader.Options(true, false), listener)) {
                return write(input, point, range, file);
            }
        });
    }

    private static Origin write(StoreFiles input, Optional<PointInTime> point, KeyRange range, Path file)
            throws IOException {
        try (ScratchDirectory scratch = new ScratchDirectory(file)) {
            Path copy = scratch.newPath("copy");
            input.verifyCopy(StoreSeeder.copy(input.files(), copy), copy);
            try (Store store = Store.open(copy, StoreOptions.DEFAULTS);
                    View view = store.view()) {
                long revision = point.map(past -> revisionAt(past, view)).orElse(view.revision());
                write(view, range, revision, file);
                return new Origin(input.clusterId(), revision);
            }
        }
    }

    private static long revisionAt(PointInTime point, View view) {
        if (point.needsReplay()) {
            throw ToolException.badArguments(point + " works only with a backup location that has an archive");
        }
        return point instanceof PointInTime.Time time
                ? revisionAt(time.instant(), view, Instant.ofEpochMilli(view.timeMillis()))
                : checked(((PointInTime.Revision) point).revision(), view);
    }

    private static long checked(long revision, View view) {
        if (revision < view.compactedRevision() || revision > view.revision()) {
            throw new ToolException("revision " + revision + " is not in the backup, which has "
                    + Math.max(1, view.compactedRevision()) + " to " + view.revision());
        }
        return revision;
    }

    /** @param end the time of the backup's last entry; what happened later is unknown */
    private static long revisionAt(Instant time, View view, Instant end) {
        Lookup lookup = view.times().revisionAt(time);
        if (lookup instanceof Lookup.Unknown unknown) {
            throw new ToolException("in the backup, " + unknown.reason());
        }
        if (time.truncatedTo(ChronoUnit.SECONDS).isAfter(end)) {
            throw new ToolException("the backup ends at " + end + "; its last state is --to=" + view.revision());
        }
        return ((Lookup.Found) lookup).revision();
    }

    private static void write(View view, KeyRange range, long revision, Path file) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            Bytes start = range.start();
            Outcome.Range page;
            do {
                page = (Outcome.Range) view.page(
                        new PageRequest(new KeyRange(start, range.end()), revision, PAGE_KEYS, PAGE_BYTES, false));
                for (KeyValue kv : page.kvs()) {
                    KvResponses.keyValue(kv).writeDelimitedTo(out);
                    start = kv.key().next();
                }
            } while (page.more());
        }
    }
}
