package io.cairn.store.model;

import io.cairn.common.Bytes;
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
 * <p>A large store is checked in {@linkplain StatePart parts}. Each part has its own entry and reports, and is repeated until
 * all members agree on it.
 *
 * @param index the index of the entry that began the newest check or part, and whose state is hashed; 0 if there was none
 * @param begunMillis the time of that entry
 * @param reports the reports of that check, at most one for each member
 * @param incomplete the number of checks begun since the last complete check, including a running check
 * @param completeMillis when the last check or part began on which all members agreed; 0 if there was none
 */
public record CheckStatus(
        long index,
        long begunMillis,
        List<Report> reports,
        int incomplete,
        long completeMillis,
        CheckProgress progress) {
    public static final CheckStatus NONE = new CheckStatus(0, 0, List.of(), 0, 0);

    /**
     * The alarm that is raised when hashes differ and no majority agrees. In etcd, the member ID 0 stands for the whole
     * cluster.
     */
    public static final Alarm DISPUTE = new Alarm(0, Alarm.Type.CORRUPT, true);

    public CheckStatus {
        reports = List.copyOf(reports);
    }

    /** Creates the status of a check that has a single part. */
    public CheckStatus(long index, long begunMillis, List<Report> reports, int incomplete, long completeMillis) {
        this(index, begunMillis, reports, incomplete, completeMillis, CheckProgress.NONE);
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

    /** Returns the status after an entry has begun the next part, an incomplete part again, or a new check. */
    public CheckStatus begin(long entry, long timeMillis) {
        if (entry == index) {
            return this;
        }
        CheckProgress next =
                continues() ? progress.advanced(index) : isComplete() ? CheckProgress.NONE : progress.repeated();
        return new CheckStatus(entry, timeMillis, List.of(), incomplete + 1, completeMillis, next);
    }

    /**
     * Returns the status with one more report.
     *
     * @param next see {@link StatePart#next}. The hash covers it, so members that agree have reported the same
     * @param bytes the size of the part
     * @param members the IDs of the members that must report for the part to be complete
     */
    public CheckStatus with(Report report, Bytes next, long bytes, List<Long> members) {
        List<Report> all = new ArrayList<>(reports);
        all.add(report);
        CheckProgress reported = progress.until(next, bytes);
        CheckStatus status = new CheckStatus(index, begunMillis, all, incomplete, completeMillis, reported);
        Map<Long, Integer> hashes = status.hashes();
        boolean agree = hashes.keySet().containsAll(members)
                && members.stream().map(hashes::get).distinct().count() == 1;
        if (incomplete == 0) {
            // The report of a former member must not change where the check continues.
            return new CheckStatus(index, begunMillis, all, 0, completeMillis, progress);
        }
        return agree ? new CheckStatus(index, begunMillis, all, 0, begunMillis, reported) : status;
    }

    /** Returns whether all members agree on the newest part, and a further part is to follow. */
    public boolean continues() {
        return incomplete == 0 && progress.hasNext();
    }

    /** Returns the index of the entry that began the first part of the newest check. */
    public long firstIndex() {
        return progress.firstIndex() == 0 ? index : progress.firstIndex();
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
        return index > 0 && incomplete == 0 && !progress.hasNext();
    }

    /** Returns the age of the last complete check or part in milliseconds, or -1 if there is none. */
    public long ageMillis(long nowMillis) {
        return completeMillis == 0 ? -1 : Math.max(0, nowMillis - completeMillis);
    }
}
