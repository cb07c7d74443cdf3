package io.cairn.chaos.load;

import io.cairn.chaos.cluster.JournalMachine;
import io.cairn.chaos.history.LogCall.Append.Way;
import io.cairn.chaos.history.LogCall.Ending;
import io.cairn.chaos.load.Workload.Actor;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Submits the commands of {@link JournalMachine} round-robin. */
final class CommandSubmitter implements Actor {
    private static final Duration PACE = Duration.ofMillis(40);
    private static final List<String> VERBS = List.of(
            JournalMachine.SCHEDULE,
            JournalMachine.STEP,
            JournalMachine.REJECT,
            JournalMachine.SCHEDULE,
            JournalMachine.CANCEL,
            JournalMachine.FAIL);

    /**
     * The number of distinct timers. With so few timers, a timer is often rescheduled or cancelled while it is pending.
     */
    private static final int TIMERS = 4;

    /**
     * The maximum delay of a timer. It is long enough that most faults find timers pending. The end of a run waits for
     * the last timer.
     */
    private static final int DELAY_MILLIS_MAX = 400;

    private final LogCaller caller;
    private final String journal;
    private final Random random;
    private int turn;

    CommandSubmitter(LogCaller caller, String journal, Random random) {
        this.caller = caller;
        this.journal = journal;
        this.random = random;
    }

    @Override
    public Duration act() {
        String verb = VERBS.get(turn++ % VERBS.size());
        submit(verb, "t" + random.nextInt(TIMERS), random.nextInt(DELAY_MILLIS_MAX));
        return PACE;
    }

    /** Submits a command and waits for its outcome. Each verb ignores the arguments that it does not need. */
    Ending submit(String verb, String timer, long delayMillis) {
        return send(caller, journal, verb, timer, delayMillis).join();
    }

    static CompletableFuture<Ending> send(
            LogCaller caller, String journal, String verb, String timer, long delayMillis) {
        String command = String.join(" ", journal, verb, caller.unique(), timer, Long.toString(delayMillis));
        boolean bad = verb.equals(JournalMachine.REJECT) || verb.equals(JournalMachine.FAIL);
        return caller.append(
                journal,
                bad ? Way.BAD_COMMAND : Way.COMMAND,
                List.of(command),
                0,
                () -> caller.client()
                        .machine()
                        .async()
                        .submit(Bytes.utf8(command))
                        .thenApply(number -> Long.parseLong(number.text())));
    }

    @Override
    public void close() {
        caller.close();
    }
}
