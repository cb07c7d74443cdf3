package io.cairn.chaos.load;

import io.cairn.api.log.CursorName;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.Append;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Log;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.NewRecord;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Appends jobs, some of them delayed, and runs a worker that joins, pauses, leaves and dies. Some jobs fail at
 * first, and some let their deadline pass. Each must be copied exactly once. The value of a job is the time at which it is due.
 */
final class QueueWorker implements Actor {
    private static final String QUEUE = "workers";
    private static final Duration PACE = Duration.ofMillis(200);
    private static final int CHANGE_ONE_IN = 15;
    private static final int UNUSUAL_ONE_IN = 7;
    private static final long DELAY_MILLIS_MAX = 2000;
    private static final ConsumerOptions OPTIONS = ShardedConsumer.OPTIONS.concurrency(4);

    private final LogCaller caller;
    private final ClusterUnderTest cluster;
    private final String log;
    private final Random random;
    private @Nullable CursorConsumer worker;
    private @Nullable CairnClient client;

    QueueWorker(LogCaller caller, ClusterUnderTest cluster, String log, Random random) {
        this.cluster = cluster;
        this.caller = caller;
        this.log = log;
        this.random = random;
    }

    /** Starts an instance, which runs until its client is closed. */
    static CursorConsumer start(CairnClient client, String log) {
        return client.log(log).work(QUEUE, OPTIONS, job -> {
            long kind = job.attempt() == 1 ? job.record().position() % UNUSUAL_ONE_IN : -1;
            if (kind == 0) {
                throw job.retryAfter(PACE);
            }
            if (kind == 1) {
                // The deadline now races with the end of the handler.
                job.extend(PACE);
                TimeUnit.MILLISECONDS.sleep(PACE.toMillis());
            }
            return ShardedConsumer.copy(List.of(job.record()), "copies-of-" + log);
        });
    }

    @Override
    public Duration act() {
        CursorConsumer running = worker;
        if (running == null || running.stopped().isDone() || !caller.client().equals(client)) {
            client = caller.client();
            worker = start(client, log);
        } else {
            switch (random.nextInt(CHANGE_ONE_IN)) {
                case 0 -> running.stop();
                case 1 -> running.pause();
                case 2 -> die();
                default -> running.resume();
            }
        }
        try {
            long due = random.nextBoolean() ? 0 : System.currentTimeMillis() + random.nextLong(DELAY_MILLIS_MAX);
            Append append = Append.of(NewRecord.of(due + " " + caller.unique()));
            caller.client().log(log).append(due == 0 ? append : append.notBefore(Instant.ofEpochMilli(due)));
        } catch (CairnException unavailable) {
            // The check compares the copies with whatever the log contains.
        }
        return PACE;
    }

    /** Takes jobs and never settles them, like a worker that is killed. */
    private void die() {
        try {
            PeerClient peer =
                    cluster.peers().get(random.nextInt(cluster.peers().size())).client();
            peer.logs(PACE)
                    .takeJobs(TakeJobsRequest.newBuilder()
                            .setQueue(CursorName.newBuilder().setLog(log).setName(QUEUE))
                            .setCount(4)
                            .setTimeoutMs(DELAY_MILLIS_MAX)
                            .build());
        } catch (StatusRuntimeException | CairnException unavailable) {
            // A later iteration tries again.
        }
    }

    /** Returns the violations, or empty while jobs or delayed appends are left. */
    static Optional<List<String>> check(CairnClient client, String log) {
        Log jobs = client.log(log);
        if (jobs.delayed().findAny().isPresent() || jobs.cursors().stream().noneMatch(queue -> queue.lag() == 0)) {
            return Optional.empty();
        }
        Map<String, Long> copies = client.log("copies-of-" + log)
                .typed(Codec.STRING)
                .read(Start.OLDEST)
                .collect(Collectors.groupingBy(location -> location, Collectors.counting()));
        Set<Bytes> seen = new HashSet<>();
        List<String> violations = new ArrayList<>();
        jobs.read(Start.OLDEST).forEach(job -> {
            long copied = copies.getOrDefault(PrefixConsumer.location(job), 0L);
            if (copied != 1) {
                violations.add("queue: committed " + copied + " times: " + job);
            }
            if (!seen.add(job.value())
                    || job.time().toEpochMilli()
                            < Long.parseLong(job.value().text().split(" ", 2)[0])) {
                violations.add("queue: appended twice or early: " + job);
            }
        });
        return Optional.of(violations);
    }

    @Override
    public void close() {
        caller.close();
    }
}
