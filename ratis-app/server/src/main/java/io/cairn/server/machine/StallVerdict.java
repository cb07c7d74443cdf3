package io.cairn.server.machine;

/**
 * What a peer does about an entry in which a call has stalled. Whether a call stalls depends on the peer's speed, stack
 * and heap, so the members must agree. The entry is skipped only if every member has stalled in it, because any member
 * that has passed it may have given its result to a client.
 */
enum StallVerdict {
    /** Apply the entry without calling the state machine, and suspend the state machine. */
    SKIP,
    /** A member has passed the entry, so this peer must too. */
    PASS,
    /** A member is down, or has not reached the end of its attempt. */
    WAIT;

    static StallVerdict of(long index, MachineReports reports) {
        if (reports.any(report -> report.getSkippedList().contains(index))) {
            return SKIP;
        }
        if (reports.any(report -> report.getPassed() >= index)) {
            return PASS;
        }
        return reports.all(report -> report.getStalled() == index) ? SKIP : WAIT;
    }
}
