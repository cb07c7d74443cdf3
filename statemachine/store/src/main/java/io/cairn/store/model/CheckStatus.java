package io.cairn.store.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The status of the newest full corruption check of the members' data, and of the last complete check. A check is
 * complete when every member has read all of its data and reported the same hash. Times are by the cluster's clock, in
 * epoch milliseconds.
 *
 * @param index the index of the entry that began the newest check, and whose state is hashed; 0 if there was none
 * @param begunMillis the time of that entry
 * @param reports the reports of that check, at most one for each member
 * @param incomplete the number of checks begun since the last complete check, including a running check
 * @param completeMillis when the last complete check began; 0 if there was none
 */
public record CheckStatus(long index, long begunMillis, List<Report> reports, int incomplete, long completeMillis) {
    public static final CheckStatus NONE = new CheckStatus(0, 0, List.of(), 0, 0);

    /**
     * The alarm that is raised when hashes differ and no majority agrees. In etcd, the member ID 0 stands for the whole
     * cluster.
     */
    public static final Alarm DISPUTE = new Alarm(0, Alarm.Type.CORRUPT, true);

    public CheckStatus {
        reports = List.copyOf(reports);
    }

    /**
     * The result of a check on one member.
     *
     * @param corrupt whether the member's store has a block that cannot be read; the hash is then meaningless
     * @param note a message for the operator; may be empty, and is truncated to 500 characters
     */
    public record Report(long member, boolean corrupt, int hash, String note) {
        /**
         * The maximum length of a note, which is enough for RocksDB's description of a bad block, with the file's path.
         */
        private static final int NOTE_LENGTH_MAX = 500;

        public Report {
            note = note.substring(0, Math.min(note.length(), NOTE_LENGTH_MAX));
        }

        /** Appends this report in the encoding that both the Raft log and the store use. */
        public void write(ByteWriter out) {
            out.writeFixed64(member).writeByte(corrupt ? 1 : 0);
            out.writeVarint(Integer.toUnsignedLong(hash)).writeText(note);
        }

        /** Reads a report that {@link #write} wrote. */
        public static Report read(ByteReader in) {
            return new Report(in.readFixed64(), in.readByte() != 0, (int) in.readVarint(), in.readText());
        }
    }

    /** Returns the status after an entry has begun a new check, which supersedes the previous check. */
    public CheckStatus begin(long entry, long timeMillis) {
        return entry == index ? this : new CheckStatus(entry, timeMillis, List.of(), incomplete + 1, completeMillis);
    }

    /**
     * Returns the status with one more report.
     *
     * @param members the IDs of the members that must report for the check to be complete
     */
    public CheckStatus with(Report report, List<Long> members) {
        List<Report> all = new ArrayList<>(reports);
        all.add(report);
        CheckStatus next = new CheckStatus(index, begunMillis, all, incomplete, completeMillis);
        Map<Long, Integer> hashes = next.hashes();
        boolean complete = hashes.keySet().containsAll(members)
                && members.stream().map(hashes::get).distinct().count() == 1;
        return complete ? new CheckStatus(index, begunMillis, all, 0, begunMillis) : next;
    }

    /** Returns a member's report for the newest check, or empty if the member has not reported. */
    public Optional<Report> report(long member) {
        return reports.stream().filter(report -> report.member() == member).findFirst();
    }

    /** Returns the hashes of the newest check, by member ID. */
    public Map<Long, Integer> hashes() {
        return reports.stream()
                .filter(report -> !report.corrupt())
                .collect(Collectors.toMap(Report::member, Report::hash));
    }

    /** Returns whether a check has been started and the newest check is complete. */
    public boolean isComplete() {
        return index > 0 && incomplete == 0;
    }

    /** Returns the age of the last complete check in milliseconds, or -1 if there is none. */
    public long ageMillis(long nowMillis) {
        return completeMillis == 0 ? -1 : Math.max(0, nowMillis - completeMillis);
    }
}
