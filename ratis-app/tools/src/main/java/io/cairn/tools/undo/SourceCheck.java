package io.cairn.tools.undo;

import io.cairn.client.Header;
import io.cairn.tools.ToolException;
import io.cairn.tools.restore.KeyExport.Origin;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.Lineage;
import java.io.IOException;
import java.util.OptionalLong;

/**
 * Rejects a revert from another cluster's data, which would delete this cluster's keys and write foreign ones.
 *
 * @param backup the source as the operator named it
 * @param accepted the ID of the cluster that the operator expects the source to come from; 0 for a snapshot file
 * @param present the ID and the revision of the cluster that is reverted
 */
record SourceCheck(String backup, OptionalLong accepted, Header present) {
    /**
     * Checks the source, and returns a sink that also checks each difference if the source does not name its cluster.
     *
     * @param last the revision of this cluster that the source is compared with
     */
    KeyDiff.Sink guard(Origin origin, long last, KeyDiff.Sink sink) {
        long source = origin.clusterId();
        if (accepted.isPresent()) {
            if (accepted.getAsLong() != source) {
                throw rejection(source, describe(source) + ", which is not the cluster in --from-cluster");
            }
            return sink;
        }
        if (source == 0) {
            return guardSnapshotFile(origin.revision(), last, sink);
        }
        if (source != present.clusterId() && !isKnownAncestor(source)) {
            throw rejection(
                    source, describe(source) + ", but this is cluster " + Long.toHexString(present.clusterId()));
        }
        return sink;
    }

    /** In one history, a key that has not changed since the file's revision is the same in the file. */
    private KeyDiff.Sink guardSnapshotFile(long revision, long last, KeyDiff.Sink sink) {
        String foreign = "the snapshot file belongs to another cluster: ";
        if (revision > present.revision()) {
            throw rejection(0, foreign + "it has revision " + revision + ", which this cluster has not reached");
        }
        return diff -> {
            if (last >= revision && KeyDiff.exists(diff.after()) && diff.after().modRevision() <= revision) {
                throw rejection(0, foreign + "the key " + diff.key() + " differs, although it has not changed since");
            }
            sink.accept(diff);
        };
    }

    private static String describe(long source) {
        return source == 0
                ? "a snapshot file has the ID 0"
                : "the backup belongs to cluster " + Long.toHexString(source);
    }

    private static ToolException rejection(long source, String problem) {
        return new ToolException(
                problem + ". Check --from and --endpoints. To use this data anyway, for example because"
                        + " this cluster was restored from it, pass --from-cluster=" + Long.toHexString(source));
    }

    /** Looks for the source in the cluster's lineage, which only its own backups in the same location can provide. */
    private boolean isKnownAncestor(long source) {
        String location =
                BackupAddress.parse(backup).map(BackupAddress::location).orElse(backup);
        try (BackupStore store = BackupStore.open(location)) {
            return store.list().stream()
                    .map(Lineage::of)
                    .anyMatch(lineage -> lineage.clusterId() == present.clusterId() && lineage.descendsFrom(source));
        } catch (IOException cannotList) {
            // A single backup may be in a directory that this user is not allowed to list.
            return false;
        }
    }
}
