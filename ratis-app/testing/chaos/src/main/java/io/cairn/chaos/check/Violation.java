package io.cairn.chaos.check;

import io.cairn.chaos.history.Fact;
import io.cairn.chaos.history.Invocation;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A violated guarantee.
 *
 * @param promise the name of the guarantee
 * @param what what is wrong, and where: revision, key, peer
 * @param facts the facts that contradict each other or the guarantee; empty if the problem is an omission
 */
public record Violation(String promise, String what, List<Fact> facts) {
    public Violation {
        facts = List.copyOf(facts);
    }

    /** The description followed by the facts, one per line. */
    @Override
    public String toString() {
        return promise + ": " + what
                + facts.stream().map(f -> "\n    " + text(f)).collect(Collectors.joining());
    }

    private static String text(Fact fact) {
        if (fact instanceof Invocation op) {
            return "operation " + op.id() + " of client " + op.client() + " on " + op.peer() + " from " + op.called()
                    + " to " + op.returned() + ": "
                    + op.request().getDescriptorForType().getName() + " {"
                    + Brief.text(op.request()) + "} -> "
                    + op.outcome().toString().replaceAll("\\s+", " ");
        }
        return fact.toString().replaceAll("\\s+", " ");
    }
}
