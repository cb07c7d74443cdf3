package io.cairn.simulation;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.logs.SettleJobs;
import io.cairn.store.logs.TakeJobs;
import io.cairn.store.model.Outcome;
import java.util.HashSet;
import java.util.Set;

/** Counts the runs in which each kind of command, outcome and step has occurred. */
final class Coverage {
    final Set<String> events = new HashSet<>();

    void saw(String event) {
        events.add(event);
    }

    void saw(Command command, Outcome outcome) {
        saw(
                outcome instanceof Outcome.Rejected rejected
                        ? rejected.reason().name()
                        : outcome.getClass().getSimpleName());
        command.contains(action -> {
            CommandWriter out = new CommandWriter();
            action.write(out);
            saw("tag " + (out.toArray()[0] & 0xFF));
            saw(action.getClass().getName());
            if (action instanceof TakeJobs take
                    && outcome instanceof Outcome.Taken taken
                    && taken.jobs().size() > take.count()) {
                saw("jobs taken ahead");
            }
            if (action instanceof TakeJobs take && !take.running().isEmpty()) {
                saw("a take with overdue jobs");
            }
            if (action instanceof SettleJobs settle) {
                settle.settlements().forEach(job -> saw(job.verdict().name()));
            }
            return false;
        });
    }
}
