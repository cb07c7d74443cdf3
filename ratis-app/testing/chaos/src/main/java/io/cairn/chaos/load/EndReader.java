package io.cairn.chaos.load;

import io.cairn.chaos.history.LogCall.Read.Reader;
import io.cairn.chaos.load.Workload.Actor;
import java.time.Duration;

/** Requests the end of the state machine's journal from one peer, cycling through the linearizable ways to do so. */
final class EndReader implements Actor {
    private static final Duration PACE = Duration.ofMillis(120);
    private static final int WAYS = 3;

    private final LogCaller caller;
    private final String journal;
    private long next = 1;
    private int turn;

    EndReader(LogCaller caller, String journal) {
        this.caller = caller;
        this.journal = journal;
    }

    @Override
    public Duration act() {
        switch (turn++ % WAYS) {
            case 0 -> caller.query(journal);
            case 1 -> caller.info(journal).ifPresent(info -> next = info.next());
            default -> caller.read(journal, Reader.TO_END, Math.max(1, next - 1));
        }
        return PACE;
    }

    @Override
    public void close() {
        caller.close();
    }
}
