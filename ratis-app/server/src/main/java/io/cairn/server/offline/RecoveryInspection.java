package io.cairn.server.offline;

import io.cairn.log.bootstrap.Identity;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Reports what the surviving directories hold, which is the most advanced, and what would be lost. */
record RecoveryInspection(Survivors survivors, Report report) {

    static void run(List<String> directories, Report report) throws IOException, OfflineException {
        try (Survivors survivors = Survivors.read(directories, report)) {
            RecoveryInspection inspect = new RecoveryInspection(survivors, report);
            survivors.all().forEach(inspect::describe);
            inspect.conclude();
        }
    }

    private void describe(Survivor one) {
        Identity identity = one.directory().identity();
        report.next();
        report.put("path", one.directory().path());
        report.put("name", one.name());
        report.put("member_id", Long.toHexString(one.id()));
        report.put("cluster_id", Long.toHexString(identity.clusterId()));
        report.put("phase", identity.phase().name().toLowerCase(Locale.ROOT));
        report.put("term", Math.max(0, one.term()));
        report.put("last_term", one.end().term());
        report.put("last_index", one.end().index());
        report.put("log_first_index", one.log().first());
        report.put("applied_index", one.state().position().index());
        report.put("snapshot_index", one.snapshotIndex());
        report.put("revision", one.state().revision());
        report.put("unsettled", Math.max(0, one.end().index() - survivors.committedIndex()));
        report.put("lacks", one.isUsable() ? survivors.missingEntries(one) : 0);
        report.put("log_lost", one.hasLostLog());
        report.put("usable", one.isUsable());
        report.put(
                "most_advanced",
                survivors.mostAdvanced().filter(b -> b.id() == one.id()).isPresent());
        for (int i = 0; i < one.problems().size(); i++) {
            report.put("problem." + i, one.problems().get(i));
        }
    }

    private void conclude() {
        report.next();
        report.put("summary", true);
        report.put("settled_index", survivors.committedIndex());
        report.put("voters", survivors.voters().size());
        report.put("majority", survivors.isMajority());
        report.put("lost", DataLoss.ofVoters(survivors));
        survivors
                .mostAdvanced()
                .ifPresent(mostAdvanced ->
                        report.put("best", mostAdvanced.directory().path()));
        List<String> missing = survivors.lostVoters();
        for (int i = 0; i < missing.size(); i++) {
            report.put("missing." + i, missing.get(i));
        }
    }
}
