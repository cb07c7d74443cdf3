package io.cairn.cli;

import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Log;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.common.NewRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Does what applications do and no command does quickly, so that {@code scripts/prepare.sh} records that code too. */
final class Training {
    private static final int SMALL_LOGS = 100;

    /** One step in this many reads everything, or takes a rarer path. */
    private static final int RARELY = 50;

    private static final Duration JOB_TIMEOUT = Duration.ofSeconds(10);

    private Training() {}

    /** Spends two thirds of the time on jobs, and the rest on reads. */
    static void run(String endpoint, Duration time) throws InterruptedException {
        try (CairnClient client = CairnClient.connect(endpoint)) {
            work(client.log("prepare-jobs"), time.multipliedBy(2).dividedBy(3));
            read(client, time.dividedBy(3));
        }
    }

    private static void work(Log jobs, Duration time) throws InterruptedException {
        Semaphore started = new Semaphore(0);
        try (CursorConsumer _ = jobs.work("workers", ConsumerOptions.DEFAULTS.concurrency(8), job -> {
            started.release();
            return job.record().position() % RARELY == 0 ? List.of(Op.append("prepare-results", "done")) : List.of();
        })) {
            long end = System.nanoTime() + time.toNanos();
            do {
                jobs.append("job");
            } while (started.tryAcquire(JOB_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS) && System.nanoTime() - end < 0);
        }
    }

    private static void read(CairnClient client, Duration time) {
        try (CursorConsumer _ = client.logs("prepare/").consume("consumers", _ -> List.of())) {
            repeat(time, step -> {
                Log log = client.log("prepare/" + step % SMALL_LOGS);
                if (step < SMALL_LOGS || step % RARELY == 1) {
                    log.append(NewRecord.of("event").header("schema", "1").tag("step:" + step));
                }
                (step % RARELY == 0 ? client.logs("prepare/") : log)
                        .read(Start.OLDEST)
                        .forEach(_ -> {});
            });
        }
    }

    private static void repeat(Duration time, IntConsumer action) {
        long end = System.nanoTime() + time.toNanos();
        for (int step = 0; System.nanoTime() - end < 0; step++) {
            action.accept(step);
        }
    }
}
