package io.cairn.tools.restore;

import io.cairn.common.Majority;
import io.cairn.common.ShellWord;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.directory.SurvivingDirectory;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Member;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The surviving data directories of one cluster. Prevents peers from starting on them until closed. */
final class Survivors implements AutoCloseable {
    private final List<SurvivingDirectory> open = new ArrayList<>();
    private final List<Survivor> all = new ArrayList<>();

    private Survivors() {}

    static Survivors read(List<Path> directories, SurvivorReader.Depth depth, ToolListener listener)
            throws IOException {
        if (directories.isEmpty()) {
            throw ToolException.badArguments("no directory is given");
        }
        Survivors survivors = new Survivors();
        try {
            for (Path directory : directories) {
                survivors.open(directory.toAbsolutePath().normalize());
            }
            for (SurvivingDirectory directory : survivors.open) {
                survivors.all.add(new SurvivorReader(directory, listener).read(depth));
            }
            return survivors;
        } catch (IOException | RuntimeException e) {
            survivors.close();
            throw e;
        }
    }

    private void open(Path path) throws IOException {
        SurvivingDirectory directory;
        try {
            directory = SurvivingDirectory.open(path);
        } catch (StartRefusedException e) {
            throw new ToolException(String.valueOf(e.getMessage()));
        }
        open.add(directory);
        if (directory.identity().phase() == Identity.Phase.SEEDED) {
            throw new ToolException(
                    path + " was restored and has not bootstrapped its cluster yet: start its peer with the others");
        }
        if (directory.identity().clusterId() == 0) {
            throw new ToolException(
                    path + " belongs to a peer that never joined a cluster: there is nothing to recover");
        }
        for (SurvivingDirectory other : open.subList(0, open.size() - 1)) {
            requireSameCluster(other, directory);
        }
    }

    private static void requireSameCluster(SurvivingDirectory one, SurvivingDirectory other) {
        long cluster = one.identity().clusterId();
        if (other.identity().clusterId() != cluster) {
            throw new ToolException(
                    one.path() + " belongs to cluster " + Long.toHexString(cluster) + ", " + other.path()
                            + " to cluster " + Long.toHexString(other.identity().clusterId())
                            + ": specify directories of one cluster only");
        }
        if (other.identity().id() == one.identity().id()) {
            throw new ToolException(one.path() + " and " + other.path() + " belong to the same peer, '"
                    + one.identity().name() + "': specify only the directory that it used last");
        }
    }

    List<Survivor> all() {
        return all;
    }

    /** Returns the most advanced survivor; the first that has not diverged wins a tie. */
    Optional<Survivor> mostAdvanced() {
        return all.stream()
                .filter(Survivor::isUsable)
                .sorted(Comparator.comparing(Survivor::hasDiverged))
                .reduce((best, one) -> best.isBehind(one) ? one : best);
    }

    /** Returns the survivor for the given directory. */
    Survivor in(Path directory) {
        Path path = directory.toAbsolutePath().normalize();
        return all.stream()
                .filter(s -> s.directory().path().equals(path))
                .findFirst()
                .orElseThrow(() ->
                        new ToolException("--from=" + ShellWord.of(directory) + " is not among the given directories"));
    }

    /** The highest index that any survivor applied, which is therefore known to be committed. */
    long committedIndex() {
        return all.stream().mapToLong(s -> s.state().lastEntry().index()).max().orElse(0);
    }

    /** Returns the last index up to which both survivors have the same entries. */
    long common(Survivor one, Survivor other) {
        long both = Math.min(
                one.state().lastEntry().index(), other.state().lastEntry().index());
        long index = Math.min(one.end().index(), other.end().index());
        while (index > both && one.raftLog().term(index) != other.raftLog().term(index)) {
            index--;
        }
        return index;
    }

    /** Returns how many of the most advanced survivor's entries the given one lacks. */
    long missingEntries(Survivor one) {
        return mostAdvanced().map(b -> b.end().index() - common(b, one)).orElse(0L);
    }

    /** Names of the voters in the most advanced survivor's configuration whose directory is missing or corrupt. */
    List<String> lostVoters() {
        return voters().stream().filter(v -> !isIntact(v)).map(this::label).toList();
    }

    /** Returns the IDs of the voters. During joint consensus, these are the voters of both configurations. */
    List<Long> voters() {
        return configuration().voterIds();
    }

    private Configuration configuration() {
        return mostAdvanced().map(Survivor::configuration).orElse(Configuration.EMPTY);
    }

    private boolean isIntact(long voter) {
        return all.stream().anyMatch(s -> s.id() == voter && s.isIntact());
    }

    private String label(long voter) {
        String address = configuration().address(voter).orElseThrow();
        return mostAdvanced().stream()
                .flatMap(b -> b.members().stream())
                .filter(m -> m.id() == voter && !m.name().isEmpty())
                .map(Member::name)
                .findFirst()
                .orElse(Long.toHexString(voter) + " at " + address);
    }

    /** Returns whether the intact directories form a quorum, so that restarting their peers is enough. */
    boolean isMajority() {
        Set<Long> intact = voters().stream().filter(this::isIntact).collect(Collectors.toSet());
        return configuration().isMajority(intact);
    }

    /** Returns whether the lost voters could have acknowledged a write on their own. */
    boolean mayLackAcknowledged() {
        boolean joint = !configuration().isStable();
        return joint ? !lostVoters().isEmpty() : Majority.isReached(lostVoters().size(), voters().size());
    }

    @Override
    public void close() throws IOException {
        for (SurvivingDirectory directory : open) {
            directory.close();
        }
    }
}
