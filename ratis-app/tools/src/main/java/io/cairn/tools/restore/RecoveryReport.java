package io.cairn.tools.restore;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What can be recovered from the data directories of one cluster.
 *
 * @param mostAdvanced the directory to recover from; empty if none can be used
 * @param settledIndex the index up to which entries are known to be committed
 * @param lostVoters the names of the voters whose directories were not given, or are corrupt
 * @param majority whether the remaining voters are a majority, so that starting their peers is enough
 * @param lost what a recovery from the most advanced directory would lose, in one line
 */
public record RecoveryReport(
        List<DirectoryReport> directories,
        Optional<Path> mostAdvanced,
        long settledIndex,
        int voters,
        List<String> lostVoters,
        boolean majority,
        String lost) {
    static RecoveryReport of(Survivors survivors) {
        return new RecoveryReport(
                survivors.all().stream()
                        .map(one -> DirectoryReport.of(one, survivors))
                        .toList(),
                survivors.mostAdvanced().map(one -> one.directory().path()),
                survivors.committedIndex(),
                survivors.voters().size(),
                survivors.lostVoters(),
                survivors.isMajority(),
                survivors.mostAdvanced().map(DataLoss::ofWrongData).orElse("") + DataLoss.ofVoters(survivors));
    }

    public boolean isMostAdvanced(DirectoryReport directory) {
        return mostAdvanced.equals(Optional.of(directory.path()));
    }
}
