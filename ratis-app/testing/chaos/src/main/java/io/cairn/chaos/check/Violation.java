package io.cairn.chaos.check;

import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.LogCall;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A violated guarantee.
 *
 * @param guarantee the name of the guarantee
 * @param what what is wrong, and where: revision, key, peer
 * @param entries the entries that contradict each other or the guarantee, or empty if the problem is an omission
 */
public record Violation(String guarantee, String what, List<HistoryEntry> entries) {
    public Violation {
        entries = List.copyOf(entries);
    }

    /** Returns the description followed by the entries, one per line. */
    @Override
    public String toString() {
        return guarantee + ": " + what
                + entries.stream().map(f -> "\n    " + text(f)).collect(Collectors.joining());
    }

    private static String text(HistoryEntry entry) {
        if (entry instanceof Invocation op) {
            return "operation " + op.id() + " of client " + op.client() + " on " + op.peer() + " from " + op.called()
                    + " to " + op.returned() + ": "
                    + op.request().getDescriptorForType().getName() + " {"
                    + ShortFormat.text(op.request()) + "} -> "
                    + op.outcome().toString().replaceAll("\\s+", " ");
        }
        if (entry instanceof LogCall.Read read) {
            return "a read of " + read.log() + " on " + read.peer() + " from " + read.called() + " to "
                    + read.returned();
        }
        return entry.toString().replaceAll("\\s+", " ");
    }
}
