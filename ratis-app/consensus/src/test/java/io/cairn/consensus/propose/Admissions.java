package io.cairn.consensus.propose;

import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.propose.Proposer.Admission;
import io.cairn.store.command.Command;
import java.util.function.Supplier;

/** Admission gates controlled by tests. */
final class Admissions {
    private Admissions() {}

    /** Rejects with the supplied reason, if any; never holds a command. */
    static Admission unless(Supplier<UnavailableException.Reason> rejection) {
        return new Admission() {
            @Override
            public UnavailableException.Reason rejection(Command command) {
                return rejection.get();
            }

            @Override
            public UnavailableException.Reason hold() {
                return null;
            }
        };
    }
}
