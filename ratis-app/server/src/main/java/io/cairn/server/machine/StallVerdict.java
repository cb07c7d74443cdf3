package io.cairn.server.machine;

/**
 * The decision on an entry in which a call has stalled. Whether a call stalls depends on the peer's speed, stack and
 * heap, so the members must agree. A member has <em>passed</em> an entry once all of the entry's calls have returned on
 * that member. The entry is skipped only if every voter has stalled in it, because a voter that has passed it may have
 * given the result to a client. For example, if n1 and n2 have stalled but n3 has passed the entry, n1 and n2 must not
 * skip it. A learner is never the first to pass an entry; see {@link VoterProgress}.
 */
enum StallVerdict {
    /** Apply the entry without calling the state machine, and suspend the state machine. */
    SKIP,
    /** A member has passed the entry, so this peer must not skip it. */
    PASS,
    /** A voter is down, or has not finished its attempt yet. */
    WAIT;

    static StallVerdict of(long index, MachineReports reports) {
        if (reports.any(report -> report.getSkippedList().contains(index))) {
            return SKIP;
        }
        if (reports.any(report -> report.getPassed() >= index)) {
            return PASS;
        }
        return reports.allVoters(report -> report.getStalled() == index) ? SKIP : WAIT;
    }
}
