package io.cairn.chaos.check;

import io.cairn.chaos.cluster.JournalMachine;
import io.cairn.chaos.history.LogCall.Append;
import io.cairn.chaos.history.LogCall.Append.Way;
import io.cairn.chaos.history.LogCall.Ending;
import io.cairn.chaos.history.LogCall.Stored;
import io.cairn.client.CairnException.Applied;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the appends and commands of one log. An acknowledged append must be in the log exactly once and complete. It
 * must be at the reported position, after every record that was known when it was sent. An append with an unknown
 * outcome must either meet the same conditions or be absent. The log must contain no other records.
 */
final class AppendCheck {
    private static final String REJECTED = "REJECTED: ";

    private final LogHistory log;
    private final Findings findings = new Findings("appends");
    private final Map<Long, Append> owners = new HashMap<>();
    private final Map<Integer, Append> lastOrdered = new HashMap<>();

    private AppendCheck(LogHistory log) {
        this.log = log;
    }

    static List<Violation> check(LogHistory log) {
        AppendCheck check = new AppendCheck(log);
        log.all(Append.class).stream()
                .sorted(Comparator.comparingLong(Append::called))
                .forEach(check::append);
        log.records().forEach(check::record);
        return check.findings.all();
    }

    private void append(Append append) {
        long position = log.position(append);
        if (position == 0) {
            failure(append);
        } else if (append.ending().applied() == Applied.NO || append.way() == Way.BAD_COMMAND) {
            findings.add("it must have no effect, but is at position " + position, append);
        } else {
            checkPosition(append, position);
            order(append, position);
        }
    }

    private void failure(Append append) {
        Ending ending = append.ending();
        if (ending.applied() == Applied.NO
                && ending.position() > 0
                && (ending.position() == append.expected() || ending.position() < log.nextBefore(append.called()))) {
            findings.add("the error names the wrong next position", append);
        }
        String command = append.records().get(0);
        if (ending.error().startsWith(REJECTED)
                && !(ending.error().equals(REJECTED + command)
                        && List.of(JournalMachine.REJECT, JournalMachine.CANCEL).contains(TimerCheck.verb(command)))) {
            findings.add("this is not the state machine's rejection", append);
        }
    }

    private void checkPosition(Append append, long first) {
        if (append.expected() > 0 && first != append.expected()) {
            findings.add("it is at position " + first + ", not where it was expected", append);
        }
        long position = first;
        for (String value : append.records()) {
            Append other = owners.putIfAbsent(position, append);
            Stored there = log.at(position);
            if (other != null) {
                findings.add("two appends have position " + position, other, append);
            } else if (there != null && !there.value().equals(value)) {
                findings.add("lost: " + value + " belongs where readers got " + there, append);
            }
            position++;
        }
    }

    private void order(Append append, long position) {
        long known = log.nextBefore(append.called());
        if (position < known) {
            findings.add(
                    "it is at position " + position + ", but the log had reached " + known + " before the call",
                    append);
        }
        boolean ordered = append.way() == Way.QUEUED || append.way() == Way.PIPELINED;
        if (ordered && append.ending().applied() == Applied.YES) {
            Append earlier = lastOrdered.put(append.client(), append);
            if (earlier != null && log.position(earlier) > position) {
                findings.add("one client's appends are not in the order of their calls", earlier, append);
            }
        }
    }

    private void record(Stored record) {
        Append append = log.appendOf(record);
        if (append == null) {
            if (!TimerCheck.verb(record.value()).equals(JournalMachine.FIRED)) {
                findings.add("nobody appended " + record + " to " + log.name());
            }
        } else if (record.position() != log.position(append) + append.records().indexOf(record.value())) {
            findings.add("it is at position " + log.position(append) + ", and readers also got " + record, append);
        }
    }
}
