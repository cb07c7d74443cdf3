package io.cairn.chaos.load;

import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Job;
import io.cairn.client.LogRecord;
import io.cairn.client.NonRetryableException;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.common.Codec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a worker on a queue that begins with enough bad jobs to occupy it. Some always hang, some always fail slowly, and one
 * kills its worker three times. The healthy jobs that follow must each be copied exactly once, while the bad ones stay open.
 */
final class BadJobs implements Actor {
    private static final String QUEUE = "survivors";
    private static final Duration PACE = Duration.ofMillis(300);
    private static final String HANGS = "hangs";
    private static final String FAILS = "fails";
    private static final String KILLS = "kills";
    private static final List<String> BAD = List.of(HANGS, FAILS, HANGS, FAILS, FAILS, FAILS, KILLS);
    private static final int KILLS_MAX = 3;
    private static final ConsumerOptions OPTIONS =
            ShardedConsumer.OPTIONS.concurrency(2).handlerTimeout(Duration.ofMillis(500));

    private final LogCaller caller;
    private final String log;
    private @Nullable CursorConsumer worker;
    private int appended;

    BadJobs(LogCaller caller, String log) {
        this.caller = caller;
        this.log = log;
    }

    /** Starts an instance, which runs until its client is closed. It makes a dead letter of the job that would kill it. */
    static void start(CairnClient client, String log) {
        client.log(log).work(QUEUE, OPTIONS, job -> handle(job, null));
    }

    /** @param mortal a client to close, which leaves the worker no time to return its jobs or its lease */
    private static List<Op> handle(Job job, @Nullable CairnClient mortal) throws IOException, InterruptedException {
        switch (job.value(Codec.STRING)) {
            case HANGS -> new CountDownLatch(1).await();
            case FAILS -> {
                TimeUnit.MILLISECONDS.sleep(PACE.toMillis());
                throw new IOException("no answer");
            }
            case KILLS -> {
                if (mortal != null && job.attempt() <= KILLS_MAX) {
                    mortal.close();
                }
                throw new NonRetryableException("it has killed its workers");
            }
            default -> {}
        }
        return ShardedConsumer.copy(
                List.of(job.record()), "copies-of-" + job.record().log());
    }

    @Override
    public Duration act() {
        try {
            if (worker == null || worker.stopped().isDone()) {
                caller.close();
                CairnClient client = caller.client();
                worker = client.log(log).work(QUEUE, OPTIONS, job -> handle(job, client));
            }
            caller.client().log(log).append(appended < BAD.size() ? BAD.get(appended) : caller.unique());
            appended++;
        } catch (CairnException | IllegalStateException unavailableOrKilled) {
            // The check compares the copies with whatever the log contains.
        }
        return PACE;
    }

    /** Returns the violations, or empty while a healthy job is left. */
    static Optional<List<String>> check(CairnClient client, String log) {
        List<String> healthy = client.log(log)
                .read(Start.OLDEST)
                .filter(job -> !isBad(job))
                .map(PrefixConsumer::location)
                .sorted()
                .toList();
        List<String> copies = client.log("copies-of-" + log)
                .typed(Codec.STRING)
                .read(Start.OLDEST)
                .sorted()
                .toList();
        if (!copies.containsAll(healthy)) {
            return Optional.empty();
        }
        return Optional.of(
                copies.equals(healthy)
                        ? List.of()
                        : List.of("bad jobs: the copies " + copies + " are not those of " + healthy));
    }

    private static boolean isBad(LogRecord job) {
        return BAD.contains(job.value().text());
    }

    @Override
    public void close() {
        caller.close();
    }
}
