package io.cairn.server.offline;

import io.cairn.common.DurableFiles;
import io.cairn.log.StartRefusedException;
import io.cairn.log.bootstrap.RestoreTarget;
import io.cairn.log.bootstrap.RestoredData;
import io.cairn.log.bootstrap.RestoredData.Contents;
import io.cairn.statemachine.store.Seed;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Fills the data directories of a new cluster with a store's files: all of them, or none, since a member would wait
 * forever for the missing ones. The peers found the cluster when they first start.
 */
final class NewDataDirectories implements AutoCloseable {
    private final ClusterSpec spec;
    private final Report report;
    private final Map<String, RestoreTarget> targets = new LinkedHashMap<>();

    /**
     * The cluster to create.
     *
     * @param directories name to the data directory to be filled; one member, or all of them
     * @param highestRevision of the backups beside the source; 0 if there are none
     */
    record ClusterSpec(
            Map<String, Path> directories, String token, RestoredData.Options options, long highestRevision) {
        ClusterSpec {
            directories = new LinkedHashMap<>(directories);
        }

        /** @throws OfflineException if a directory holds data */
        void requireEmpty() throws IOException, OfflineException {
            for (Path directory : directories.values()) {
                try {
                    RestoreTarget.requireEmpty(directory);
                } catch (StartRefusedException e) {
                    throw new OfflineException(String.valueOf(e.getMessage()));
                }
            }
        }
    }

    /** The files that every member begins with. */
    interface Source {
        /** The database directory. */
        Path files();

        /** The cluster that wrote them; 0 if unknown. */
        long clusterId();

        /**
         * Verifies that a copy of the files holds the expected state.
         *
         * @param copies the copied files
         * @param store the store directory that contains them
         * @throws IOException if verification fails
         */
        void verifyCopy(Path copies, Path store) throws IOException;
    }

    private NewDataDirectories(ClusterSpec spec, Report report) {
        this.spec = spec;
        this.report = report;
    }

    /** Locks the directories. Closing leaves them as they were, unless {@link #fill} succeeded. */
    static NewDataDirectories open(ClusterSpec spec, Report report) throws IOException, OfflineException {
        spec.requireEmpty();
        NewDataDirectories members = new NewDataDirectories(spec, report);
        try {
            for (Map.Entry<String, Path> member : spec.directories().entrySet()) {
                members.targets.put(member.getKey(), RestoreTarget.open(member.getValue()));
            }
            return members;
        } catch (StartRefusedException e) {
            members.close();
            throw new OfflineException(String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            members.close();
            throw e;
        }
    }

    /** A path that is not in use yet, inside a data directory, beside which temporary files may go. */
    Path workspace() {
        return targets.values().iterator().next().store();
    }

    /** Copies the source into each directory, and reports them. */
    void fill(Source source) throws IOException {
        long each = DurableFiles.totalSize(source.files());
        long done = 0;
        for (Map.Entry<String, RestoreTarget> member : targets.entrySet()) {
            report.progress("restoring the directory of " + member.getKey(), done, each * targets.size());
            Path store = member.getValue().store();
            source.verifyCopy(Seed.copy(source.files(), store), store);
            done += each;
        }
        RestoredData data = new RestoredData(contents(source), spec.options(), spec.highestRevision());
        for (Map.Entry<String, RestoreTarget> member : targets.entrySet()) {
            member.getValue().finish(member.getKey(), spec.token(), data);
        }
        targets.values().forEach(RestoreTarget::keep);
        spec.directories().forEach((name, directory) -> reportMember(name, directory, data.contents()));
    }

    private Contents contents(Source source) throws IOException {
        report.progress("hashing the data", 0, 1);
        try (Store store = Store.open(workspace(), StoreOptions.DEFAULTS);
                View view = store.view()) {
            if (view.usage().logs() > 0 || view.usage().timers() > 0) {
                report.warn("logs and timers go on from the restored state: later positions are given out again, and"
                        + " timers that fired later fire again. Restart the programs that read logs");
            }
            return Contents.of(source.clusterId(), view);
        }
    }

    private void reportMember(String name, Path directory, Contents contents) {
        report.next();
        report.put("name", name);
        report.put("data_dir", directory);
        report.put("source_revision", contents.revision());
        report.put("state_hash", HexFormat.of().toHexDigits(contents.hash()));
    }

    @Override
    public void close() throws IOException {
        for (RestoreTarget target : targets.values()) {
            target.close();
        }
    }
}
