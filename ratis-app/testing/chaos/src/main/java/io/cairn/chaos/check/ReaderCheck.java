package io.cairn.chaos.check;

import io.cairn.chaos.history.LogCall;
import io.cairn.chaos.history.LogCall.Extent;
import io.cairn.chaos.history.LogCall.Read;
import io.cairn.chaos.history.LogCall.Read.Reader;
import io.cairn.chaos.history.LogCall.Stored;
import io.cairn.chaos.history.LogCall.Trim;
import io.cairn.client.CairnException.Applied;
import java.util.List;

/**
 * Checks the readers of one log. All readers must receive the same records, without gaps. Reads, info requests and
 * queries must be linearizable. The first position of the log must be exactly the one that its trims and its retention
 * produce.
 */
final class ReaderCheck {
    private final LogHistory log;
    private final Findings findings = new Findings("readers");

    /** A lower bound of the log's first position over time. */
    private final RisingBound first = new RisingBound();

    /** An upper bound, over time, of the position up to which the log has been trimmed explicitly. */
    private final RisingBound trimmed = new RisingBound();

    private final RisingBound retained = new RisingBound();
    private final RisingBound perhapsRetained = new RisingBound();

    private ReaderCheck(LogHistory log) {
        this.log = log;
        for (Trim trim : log.all(Trim.class)) {
            if (trim.applied() == Applied.YES) {
                first.raise(trim.returned(), trim.before());
                retained.raise(trim.returned(), trim.retained());
            }
            if (trim.applied() != Applied.NO) {
                trimmed.raise(trim.called(), trim.before());
                perhapsRetained.raise(trim.called(), trim.retained());
            }
        }
        log.all(Extent.class).forEach(extent -> first.raise(extent.returned(), extent.first()));
        log.all(Read.class).forEach(read -> first.raise(read.returned(), read.firstLeft()));
    }

    static List<Violation> check(LogHistory log) {
        ReaderCheck check = new ReaderCheck(log);
        log.all(Read.class).forEach(check::read);
        log.all(Extent.class).forEach(check::extent);
        return check.findings.all();
    }

    private void read(Read read) {
        long position = read.from();
        for (Stored record : read.records()) {
            if (record.position() != position || !record.equals(log.at(position))) {
                findings.add(reader(read) + " got " + record + " for position " + position
                        + "; the first to read it got " + log.at(position));
                break;
            }
            position++;
        }
        if (read.firstLeft() > 0 && read.firstLeft() <= read.next()) {
            findings.add(reader(read) + " was told that " + read.next() + " is trimmed and " + read.firstLeft()
                    + " is left");
        }
        if (read.reader() == Reader.FOLLOWER) {
            if (!read.error().isEmpty()) {
                findings.add(reader(read) + " gave up at position " + read.next() + ": " + read.error());
            }
        } else if (read.error().isEmpty() && read.firstLeft() == 0) {
            isCurrent(read, read.from(), read.next());
        }
    }

    private static String reader(Read read) {
        return "a reader (" + read.reader() + ") of " + read.log() + " on " + read.peer();
    }

    private void extent(Extent extent) {
        boolean isQuery = extent.first() == 0;
        isCurrent(extent, isQuery ? Long.MAX_VALUE : extent.first(), extent.next());
        long kept = retained.before(extent.called());
        if (kept > 0 && extent.next() - extent.first() > kept) {
            findings.add("the log has more than the " + kept + " records of its retention", extent);
        }
        long perhapsKept = perhapsRetained.before(extent.returned());
        long firstMax = Math.max(trimmed.before(extent.returned()), perhapsKept > 0 ? extent.next() - perhapsKept : 0);
        if (extent.first() > Math.max(1, firstMax)) {
            findings.add("lost: neither a trim nor the retention explains the first position", extent);
        }
    }

    private void isCurrent(LogCall call, long from, long next) {
        if (next < log.nextBefore(call.called())) {
            findings.add(
                    "stale or lost: it ends at " + next + ", but the log had reached " + log.nextBefore(call.called())
                            + " before the call",
                    call);
        }
        if (from < first.before(call.called())) {
            findings.add(
                    "stale: it begins at " + from + ", but the log began at " + first.before(call.called())
                            + " before the call",
                    call);
        }
    }
}
