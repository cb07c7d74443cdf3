package io.cairn.tools.restore;

import io.cairn.tools.ToolException;
import java.io.IOException;
import java.nio.file.Path;

/** Chooses the directory to recover from, and rejects a choice that loses more than the operator has agreed to. */
record RecoveryChoice(Survivors survivors, RecoveryRequest request) {
    Recovery.Plan plan() throws IOException {
        requireTargetsOutside();
        Survivor mostAdvanced = survivors.mostAdvanced().orElseThrow(() -> new ToolException(unusable()));
        requireConsistent(mostAdvanced);
        Survivor chosen = request.from().map(survivors::in).orElse(mostAdvanced);
        if (chosen.hasDiverged() && request.from().isEmpty()) {
            throw new ToolException(chosen.directory().path() + " is the most advanced, but " + SurvivorReader.DIVERGED
                    + ". Use --from to choose another directory, or to accept the data of this one");
        }
        String lost = DataLoss.ofWrongData(chosen) + lost(mostAdvanced, chosen);
        return new Recovery.Plan(DirectoryReport.of(chosen, survivors), lost, survivors.isMajority());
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

    private void requireTargetsOutside() {
        for (Path target : request.cluster().directories().values()) {
            Path path = target.toAbsolutePath().normalize();
            for (Survivor one : survivors.all()) {
                if (path.startsWith(one.directory().path())) {
                    throw new ToolException(
                            path + " is inside " + one.directory().path() + ", which must not be modified");
                }
            }
        }
    }

    private String lost(Survivor mostAdvanced, Survivor chosen) throws IOException {
        if (!chosen.isUsable()) {
            throw new ToolException(
                    chosen.directory().path() + " cannot be used: " + String.join("; ", chosen.problems()));
        }
        long missingEntries = survivors.missingEntries(chosen);
        if (chosen.id() == mostAdvanced.id() || missingEntries == 0) {
            return DataLoss.ofVoters(survivors);
        }
        String lost = DataLoss.ofChoice(survivors, mostAdvanced, chosen);
        if (request.loseEntries() != missingEntries) {
            String advice = mostAdvanced.hasDiverged() ? "To accept that," : "Leave out --from, or";
            throw new ToolException(chosen.directory().path() + " is not the most advanced. This would be lost: " + lost
                    + ". " + advice + " add --lose-entries=" + missingEntries);
        }
        return lost + "; and " + DataLoss.ofVoters(survivors);
    }

    /**
     * Fails if a peer applied entries beyond the end of the most advanced Raft log, because the directories then cannot
     * come from the same history.
     */
    private void requireConsistent(Survivor mostAdvanced) {
        if (mostAdvanced.end().index() < survivors.committedIndex()) {
            throw new ToolException("these directories contradict each other: entry " + survivors.committedIndex()
                    + " was applied, but the most advanced Raft log ends at "
                    + mostAdvanced.end().index()
                    + ". Specify only directories that were never copied or restored manually");
        }
    }
}
