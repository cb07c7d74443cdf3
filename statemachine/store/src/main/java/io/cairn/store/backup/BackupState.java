package io.cairn.store.backup;

import io.cairn.common.snapshot.CheckedText;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.store.model.Restore;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Describes the state in a backup, as reported by the source peer. Stored in a checksummed file.
 *
 * @param peer name of the source peer
 * @param revision the revision of the files, which may be later than the revision in their manifest
 * @param compactedRevision the compacted revision of the files; -1 before the first compaction
 * @param hash etcd's HashKV at the revision
 * @param lineage the restores that led to the cluster, newest first
 * @param timeMillis an upper bound on the cluster time of the changes in the files, or 0 if it is unknown
 * @param sequence the last sequence number of the logs
 * @param stale whether the backup may lack writes that were acknowledged before it was requested
 * @param clusterVersion an upper bound on the cluster version of the files, or 0 if it is unknown
 */
public record BackupState(
        String peer,
        long revision,
        long compactedRevision,
        int hash,
        List<Restore> lineage,
        long timeMillis,
        long sequence,
        boolean stale,
        int clusterVersion) {
    /** Name of the file next to the manifest. */
    public static final String NAME = "state";

    private static final String[] LINES = {"cairn backup ", "peer ", "revision ", "compacted ", "hash "};
    private static final String FORMAT = "1";

    private static final String RESTORE = "restore ";
    private static final String STALE = "stale ";
    private static final String TIME = "time ";
    private static final String SEQUENCE = "sequence ";
    private static final String VERSION = "version ";

    public BackupState {
        lineage = List.copyOf(lineage);
    }

    public byte[] encode() {
        List<String> lines = new ArrayList<>(List.of(
                LINES[0] + FORMAT,
                LINES[1] + peer,
                LINES[2] + revision,
                LINES[3] + compactedRevision,
                LINES[4] + HexFormat.of().toHexDigits(hash)));
        for (Restore restore : lineage) {
            lines.add(RESTORE + HexFormat.of().toHexDigits(restore.sourceCluster()) + " " + restore.sourceRevision()
                    + " " + restore.firstRevision() + " " + restore.millis());
        }
        if (timeMillis != 0) {
            lines.add(TIME + timeMillis);
        }
        if (sequence != 0) {
            lines.add(SEQUENCE + sequence);
        }
        if (clusterVersion != 0) {
            lines.add(VERSION + clusterVersion);
        }
        if (stale) {
            lines.add(STALE + 1);
        }
        return CheckedText.encode(lines);
    }

    private static Restore restore(String line) {
        String[] fields = line.split(" ");
        return new Restore(
                HexFormat.fromHexDigitsToLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                Long.parseLong(fields[4]));
    }

    static BackupState decode(byte[] bytes) throws CorruptSnapshotException {
        List<String> values = CheckedText.decode(NAME, bytes, LINES);
        if (!values.get(0).equals(FORMAT)) {
            throw new CorruptSnapshotException(NAME, "has format " + values.get(0) + ", this build reads " + FORMAT);
        }
        try {
            return new BackupState(
                    values.get(1),
                    Long.parseLong(values.get(2)),
                    Long.parseLong(values.get(3)),
                    HexFormat.fromHexDigits(values.get(4)),
                    values.stream()
                            .skip(LINES.length)
                            .filter(line -> line.startsWith(RESTORE))
                            .map(BackupState::restore)
                            .toList(),
                    number(values, TIME),
                    number(values, SEQUENCE),
                    number(values, STALE) != 0,
                    (int) number(values, VERSION));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new CorruptSnapshotException(NAME, "is malformed: " + e.getMessage(), e);
        }
    }

    private static long number(List<String> values, String label) {
        return values.stream()
                .skip(LINES.length)
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.substring(label.length())))
                .findFirst()
                .orElse(0);
    }
}
