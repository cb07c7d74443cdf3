package io.cairn.consensus.restore;

import io.cairn.common.ShellWord;
import io.cairn.common.snapshot.CheckedText;
import io.cairn.common.snapshot.CorruptSnapshotException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Describes the data that a restore put into a data directory, and the cluster to bootstrap from it.
 *
 * @param highestRevision the highest revision of any backup that the restore saw; the only field in which initial
 *     members may differ
 */
public record RestoredData(Contents contents, Options options, long highestRevision) {
    static final String FILE = "description";

    private static final String[] LINES = {
        "cluster ", "index ", "revision ", "hash ", "members ", "bump ", "compact ", "highest "
    };
    private static final String BY_CLOCK = "auto";

    /**
     * Identifies the restored state.
     *
     * @param cluster the cluster that the state came from; 0 if unknown
     * @param index the index of the state's last Raft log entry
     * @param hash the hash of all rows of the state
     */
    public record Contents(long cluster, long index, long revision, int hash) {
        @Override
        public String toString() {
            String source = cluster == 0 ? "a snapshot file" : "cluster " + Long.toHexString(cluster);
            return "revision " + revision + " of " + source + " (entry " + index + ", hash "
                    + HexFormat.of().toHexDigits(hash) + ")";
        }
    }

    /**
     * The options of the restore.
     *
     * @param members the host:port of each initial member's peer port, by name
     * @param bumpRevision the amount to add to the revision; empty to leave the choice to {@link FirstRevision}
     * @param markCompacted whether all earlier revisions count as compacted
     */
    public record Options(SortedMap<String, String> members, OptionalLong bumpRevision, boolean markCompacted) {
        public Options {
            members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        }

        private String memberList() {
            return members.entrySet().stream().map(Map.Entry::toString).collect(Collectors.joining(","));
        }

        @Override
        public String toString() {
            return "--initial-cluster=" + ShellWord.of(memberList())
                    + (bumpRevision.isPresent() ? " --bump-revision=" + bumpRevision.getAsLong() : "")
                    + (markCompacted ? "" : " --no-mark-compacted");
        }
    }

    /** Returns whether two directories may bootstrap a cluster together. */
    boolean matches(RestoredData other) {
        return contents.equals(other.contents) && options.equals(other.options);
    }

    /** Describes for an operator how this data differs from the other data. */
    String contrast(RestoredData other) {
        return contents.equals(other.contents) ? "a restore with " + options : contents.toString();
    }

    byte[] encode() {
        OptionalLong bump = options.bumpRevision();
        return CheckedText.encode(List.of(
                LINES[0] + HexFormat.of().toHexDigits(contents.cluster()),
                LINES[1] + contents.index(),
                LINES[2] + contents.revision(),
                LINES[3] + HexFormat.of().toHexDigits(contents.hash()),
                LINES[4] + options.memberList(),
                LINES[5] + (bump.isPresent() ? Long.toString(bump.getAsLong()) : BY_CLOCK),
                LINES[6] + options.markCompacted(),
                LINES[7] + highestRevision));
    }

    static RestoredData decode(byte[] bytes) throws CorruptSnapshotException {
        List<String> values = CheckedText.decode(FILE, bytes, LINES);
        Contents contents = new Contents(
                HexFormat.fromHexDigitsToLong(values.get(0)),
                Long.parseLong(values.get(1)),
                Long.parseLong(values.get(2)),
                HexFormat.fromHexDigits(values.get(3)));
        SortedMap<String, String> members = new TreeMap<>();
        for (String member : values.get(4).split(",")) {
            String[] parts = member.split("=", 2);
            members.put(parts[0], parts[1]);
        }
        OptionalLong bump =
                values.get(5).equals(BY_CLOCK) ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(values.get(5)));
        return new RestoredData(
                contents,
                new Options(members, bump, Boolean.parseBoolean(values.get(6))),
                Long.parseLong(values.get(7)));
    }
}
