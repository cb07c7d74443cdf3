package io.cairn.server.offline;

import io.cairn.common.Bytes;
import io.cairn.etcd.kv.KvResponses;
import io.cairn.etcd.snapshotfile.SnapshotReader;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.KeyValue;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.RevisionTimes.Lookup;
import io.cairn.statemachine.store.Seed;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.View;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;

/** Writes the keys of a prefix in a backup to a file, for {@code cairn revert}: etcd's KeyValue messages with their lengths. */
final class KeyExport {
    /** Bounds the heap. */
    private static final long PAGE_BYTES = 1 << 20;

    private static final int PAGE_KEYS = 10_000;

    private KeyExport() {}

    static void run(OfflineArguments flags, Report report) throws IOException, OfflineException {
        Path out = Path.of(flags.one("out"));
        KeyRange range = KeyRange.prefix(Bytes.unsafeWrap(HexFormat.of().parseHex(flags.one("prefix"))));
        try (ScratchDirectory scratch = new ScratchDirectory(out);
                RestoreInput source = RestoreInput.open(
                        Path.of(flags.one("path")), out, new SnapshotReader.Options(true, false), report)) {
            Path copy = scratch.newPath("copy");
            source.verifyCopy(Seed.copy(source.files(), copy), copy);
            try (Store store = Store.open(copy, StoreOptions.DEFAULTS);
                    View view = store.view()) {
                long revision = flags.all("time").isEmpty()
                        ? checked(flags.number("revision").orElse(view.revision()), view)
                        : revisionAt(Instant.parse(flags.one("time")), view, Instant.ofEpochMilli(store.timeMillis()));
                write(view, range, revision, out);
                report.put("revision", revision);
            }
        }
    }

    private static long checked(long revision, View view) throws OfflineException {
        if (revision < view.compactedRevision() || revision > view.revision()) {
            throw new OfflineException("revision " + revision + " is not in the backup, which has "
                    + Math.max(1, view.compactedRevision()) + " to " + view.revision());
        }
        return revision;
    }

    /** @param end the time of the backup's last entry; what happened later is unknown */
    private static long revisionAt(Instant time, View view, Instant end) throws OfflineException {
        Lookup lookup = view.times().revisionAt(time);
        if (lookup instanceof Lookup.Unknown unknown) {
            throw new OfflineException("in the backup, " + unknown.reason());
        }
        if (time.truncatedTo(ChronoUnit.SECONDS).isAfter(end)) {
            throw new OfflineException("the backup ends at " + end + "; its last state is --to=" + view.revision());
        }
        return ((Lookup.Found) lookup).revision();
    }

    private static void write(View view, KeyRange range, long revision, Path file) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            Bytes start = range.start();
            Outcome.Range page;
            do {
                page = (Outcome.Range) view.page(
                        new View.Page(new KeyRange(start, range.end()), revision, PAGE_KEYS, PAGE_BYTES, false));
                for (KeyValue kv : page.kvs()) {
                    KvResponses.keyValue(kv).writeDelimitedTo(out);
                    start = kv.key().next();
                }
            } while (page.more());
        }
    }
}
