package io.cairn.server.offline;

import io.cairn.common.DurableFiles;
import io.cairn.log.application.Supervisor;
import io.cairn.server.offline.NewDataDirectories.ClusterSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates a new cluster from the most advanced surviving directory, or from the one the operator chose. */
record ForceNewCluster(Survivors survivors, ForceNewCluster.Request request, Report report) {

    /**
     * @param directories the surviving data directories
     * @param from the directory to recover from; empty for the most advanced
     * @param loseEntries how many entries of the most advanced directory the operator agrees to lose; 0 for none
     * @param plan whether this is a dry run
     * @param machine runs the commands in the log; null if none was given
     */
    record Request(
            List<String> directories,
            Optional<String> from,
            long loseEntries,
            boolean plan,
            ClusterSpec spec,
            @Nullable Supervisor machine) {
        Request {
            directories = List.copyOf(directories);
        }
    }

    static void run(Request request, Report report) throws IOException, OfflineException {
        request.spec().requireEmpty();
        try (Survivors survivors = Survivors.read(request.directories(), report)) {
            new ForceNewCluster(survivors, request, report).run();
        }
    }

    private void run() throws IOException, OfflineException {
        requireTargetsOutside();
        Survivor mostAdvanced = survivors.mostAdvanced().orElseThrow(() -> new OfflineException(unusable()));
        Survivor chosen =
                request.from().isPresent() ? survivors.in(request.from().get()) : mostAdvanced;
        String lost = lost(mostAdvanced, chosen);
        requireConsistent(chosen);
        report.next();
        report.put("from", chosen.directory().path());
        report.put("name", chosen.name());
        report.put(
                "old_cluster_id", Long.toHexString(chosen.directory().identity().clusterId()));
        report.put("last_term", chosen.end().term());
        report.put("last_index", chosen.end().index());
        report.put("unsettled", Math.max(0, chosen.end().index() - survivors.committedIndex()));
        report.put("replayed", chosen.end().index() - chosen.state().position().index());
        report.put("lost", lost);
        report.put("majority", survivors.isMajority());
        if (!request.plan()) {
            createCluster(chosen);
        }
    }

    private String unusable() {
        return "no directory can be used: "
                + String.join(
                        "; ",
                        survivors.all().stream()
                                .flatMap(s -> s.problems().stream()
                                        .map(p -> s.directory().path() + ": " + p))
                                .toList());
    }

    private void requireTargetsOutside() throws OfflineException {
        for (Path target : request.spec().directories().values()) {
            Path path = target.toAbsolutePath().normalize();
            for (Survivor one : survivors.all()) {
                if (path.startsWith(one.directory().path())) {
                    throw new OfflineException(
                            path + " is inside " + one.directory().path() + ", which must not be modified");
                }
            }
        }
    }

    private String lost(Survivor mostAdvanced, Survivor chosen) throws IOException, OfflineException {
        if (!chosen.isUsable()) {
            throw new OfflineException(
                    chosen.directory().path() + " cannot be used: " + String.join("; ", chosen.problems()));
        }
        long missingEntries = survivors.missingEntries(chosen);
        if (chosen.id() == mostAdvanced.id() || missingEntries == 0) {
            return DataLoss.ofVoters(survivors);
        }
        String lost = DataLoss.ofChoice(survivors, mostAdvanced, chosen);
        if (request.loseEntries() != missingEntries) {
            throw new OfflineException(chosen.directory().path() + " is not the most advanced. This would be lost: "
                    + lost + ". Leave out --from, or add --lose-entries=" + missingEntries);
        }
        return lost + "; and " + DataLoss.ofVoters(survivors);
    }

    /** A voter that applied entries beyond the most advanced log cannot share that log's history. */
    private void requireConsistent(Survivor chosen) throws OfflineException {
        if (request.loseEntries() == 0 && chosen.end().index() < survivors.committedIndex()) {
            throw new OfflineException("these directories contradict each other: entry " + survivors.committedIndex()
                    + " was applied, but the most advanced log ends at "
                    + chosen.end().index()
                    + ". Give only directories that were never copied or restored by hand");
        }
    }

    private void createCluster(Survivor chosen) throws IOException, OfflineException {
        try (NewDataDirectories members = NewDataDirectories.open(request.spec(), report)) {
            Path scratch = members.workspace().resolveSibling("replay");
            ReplayedState recovered = ReplayedState.of(chosen, request.machine(), scratch, report);
            report.put("old_revision", recovered.revision());
            members.fill(recovered);
            DurableFiles.delete(scratch);
        }
    }
}
