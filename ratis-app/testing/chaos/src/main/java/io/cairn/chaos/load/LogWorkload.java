package io.cairn.chaos.load;

import io.cairn.chaos.check.LogProgress;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.JournalMachine;
import io.cairn.chaos.history.LogCall;
import io.cairn.chaos.history.LogCall.Read;
import io.cairn.chaos.history.LogCall.Read.Reader;
import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.Cursor;
import io.cairn.client.LogRecord;
import io.cairn.client.Start;
import io.cairn.common.Codec;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The clients of four logs. One log keeps all records, one is trimmed, one is the journal of the state machine, and one
 * receives bulk appends. The first log and the journal share a name prefix. Two consumers compete for one cursor, and
 * copy the records under that prefix. Two more share the shards of another cursor, and do the same. {@link TrimmedShards}, {@link TaggedSeats} and {@link QueueWorker} have their own logs.
 */
public final class LogWorkload {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    /**
     * How long to wait for the pending timers to fire. They are due within a second, but the limit allows for an
     * election and a stalled machine.
     */
    private static final Duration TIMERS_TIMEOUT = Duration.ofSeconds(30);

    /**
     * The delay of the last timer. It makes the timer due after the entry that schedules it, so that the leader has to
     * write another entry to fire it.
     */
    private static final long LAST_TIMER_MILLIS = 50;

    private final ClusterUnderTest cluster;
    private final Recorder recorder;
    private final Random random;
    private final String prefix;
    private final String copies;
    private final String shardedCopies;
    private final String trimmedPrefix;
    private final String seats;
    private final String jobs;
    private final Set<String> wrongTaggedReads = ConcurrentHashMap.newKeySet();
    private final HandlerOutage outage = new HandlerOutage();
    private final String kept;
    private final String trimmed;
    private final String journal;
    private final String bulk;
    private final SequenceLedger ledger = new SequenceLedger();
    private final List<RecordedSubscriber> subscribers = new ArrayList<>();

    /**
     * @param cluster a cluster whose peers run {@link JournalMachine}
     * @param seed the random seed. It is also part of the log names, so it must differ between the runs on one cluster.
     */
    public LogWorkload(ClusterUnderTest cluster, long seed, Recorder recorder) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.random = new Random(seed);
        this.prefix = "run-" + seed + "/";
        this.copies = "copies-" + seed;
        this.shardedCopies = "sharded-copies-" + seed;
        this.trimmedPrefix = "trimmed-shards-" + seed + "/";
        this.seats = "seats-" + seed + "/";
        this.jobs = "jobs-" + seed;
        this.kept = prefix + "kept";
        this.trimmed = "trimmed-" + seed;
        this.bulk = "bulk-" + seed;
        this.journal = prefix + "journal";
    }

    /** Adds the log clients to the workload. Call it once, before the workload starts. */
    public void addTo(Workload workload) {
        List<Actor> actors = new ArrayList<>(List.of(
                new LogAppender(anywhere(), kept, numbers()),
                new GuardedAppender(anywhere(), kept),
                new LogAppender(anywhere(), trimmed, numbers()),
                new LogTrimmer(anywhere(), trimmed, numbers()),
                new CommandSubmitter(anywhere(), journal, numbers())));
        for (int peer = 0; peer < cluster.peers().size(); peer++) {
            actors.add(new Pipeliner(cluster, peer, journal, recorder));
            actors.add(new EndReader(at(peer), journal));
            subscribers.add(new RecordedSubscriber(at(peer), kept, recorder));
        }
        subscribers.add(new RecordedSubscriber(anywhere(), trimmed, recorder));
        subscribers.add(new RecordedSubscriber(anywhere(), journal, recorder));
        List<Actor> readers = new ArrayList<>(subscribers);
        readers.add(new PrefixConsumer(anywhere(), prefix, copies, ledger, numbers()));
        readers.add(new PrefixConsumer(anywhere(), prefix, copies, ledger, numbers()));
        actors.add(new ShardedConsumer(anywhere(), cluster, prefix, shardedCopies, outage, numbers()));
        actors.add(new ShardedConsumer(anywhere(), cluster, prefix, shardedCopies, outage, numbers()));

        actors.add(new BulkAppender(anywhere(), bulk, numbers()));
        actors.add(new TrimmedShards(anywhere(), trimmedPrefix, numbers()));
        actors.add(new TaggedSeats(anywhere(), seats, wrongTaggedReads, numbers()));
        actors.add(new TaggedSeats(anywhere(), seats, wrongTaggedReads, numbers()));
        actors.add(new QueueWorker(anywhere(), cluster, jobs, numbers()));
        actors.add(new QueueWorker(anywhere(), cluster, jobs, numbers()));
        actors.add(new BadJobs(anywhere(), "bad-" + jobs));
        actors.add(new BurstWriter(anywhere(), List.of(kept, trimmed), journal));
        workload.add(actors, readers);
    }

    private LogCaller anywhere() {
        return at(LogCaller.ANYWHERE);
    }

    private LogCaller at(int peer) {
        return new LogCaller(cluster, peer, recorder);
    }

    private Random numbers() {
        return new Random(random.nextLong());
    }

    /**
     * Waits until every kind of call has succeeded since the given time.
     *
     * @throws Await.Overdue on timeout, with a message that lists the kinds that are missing
     */
    public void awaitProgress(long since) {
        Await.until(
                () -> "clients of logs achieve " + LogProgress.missing(recorder.history(), since),
                TIMEOUT,
                () -> LogProgress.missing(recorder.history(), since).isEmpty());
    }

    /**
     * Waits for the last timers to fire, and reads the logs from every peer. Call it after all writers have stopped.
     *
     * @return the violations that concern the prefix and its cursor, one line each
     */
    public List<String> finish() {
        awaitTimers();
        for (int peer = 0; peer < cluster.peers().size(); peer++) {
            try (LogCaller caller = at(peer)) {
                Await.until(
                        "a final query is served",
                        TIMEOUT,
                        () -> caller.query(journal).isPresent());
                List.of(kept, trimmed, journal).forEach(log -> awaitSubscribers(log, readAll(caller, log)));
            }
        }
        // The other instances have stopped with the writers, because the final checks need a store without leases.
        try (LogCaller caller = anywhere()) {
            ShardedConsumer.start(caller.client(), prefix, shardedCopies, outage);
            TrimmedShards.start(caller.client(), trimmedPrefix);
            QueueWorker.start(caller.client(), jobs);
            BadJobs.start(caller.client(), "bad-" + jobs);
            return Await.value(
                            "the prefix and its copies are read",
                            () -> checkPrefix(caller.client()),
                            Optional::isPresent)
                    .orElseThrow();
        }
    }

    /** Returns the violations that concern the prefix. Returns empty while the cursor is behind, or if a call fails. */
    private Optional<List<String>> checkPrefix(CairnClient client) {
        try {
            List<LogRecord> all = client.logs(prefix).read(Start.OLDEST).toList();
            Set<String> caughtUp = client.logs(prefix).cursors().stream()
                    .filter(cursor -> cursor.after() == all.get(all.size() - 1).sequence())
                    .map(Cursor.Info::name)
                    .collect(Collectors.toSet());
            if (!caughtUp.containsAll(List.of(PrefixConsumer.CURSOR, ShardedConsumer.CURSOR))) {
                return Optional.empty();
            }
            Function<String, List<String>> read = log ->
                    client.log(log).typed(Codec.STRING).read(Start.OLDEST).toList();
            List<String> violations = new ArrayList<>(
                    ledger.check(all, read.apply(copies), recorder.history().all(LogCall.Append.class)));
            violations.addAll(ShardedConsumer.check(all, read.apply(shardedCopies)));
            violations.addAll(wrongTaggedReads);
            violations.addAll(TaggedSeats.check(client, seats));
            Optional<List<String>> ofQueue = QueueWorker.check(client, jobs);
            ofQueue.ifPresent(violations::addAll);
            Optional<List<String>> ofBadJobs = BadJobs.check(client, "bad-" + jobs);
            ofBadJobs.ifPresent(violations::addAll);
            return ofQueue.flatMap(_ -> ofBadJobs)
                    .flatMap(done -> TrimmedShards.check(client, trimmedPrefix))
                    .map(more ->
                            Stream.concat(violations.stream(), more.stream()).toList());
        } catch (CairnException e) {
            return Optional.empty();
        }
    }

    /**
     * Waits for the pending timers to fire. If they do not fire in time, it returns normally, and the checks report
     * them.
     */
    private void awaitTimers() {
        LogCaller caller = anywhere();
        try (CommandSubmitter last = new CommandSubmitter(caller, journal, numbers())) {
            Await.until(
                    "the last timer is scheduled",
                    TIMEOUT,
                    () -> last.submit(JournalMachine.SCHEDULE, "last", LAST_TIMER_MILLIS)
                                    .applied()
                            == Applied.YES);
            long deadline = System.nanoTime() + TIMERS_TIMEOUT.toNanos();
            Await.until("the journal is read", TIMEOUT, () -> {
                Read read = caller.read(journal, Reader.TO_END, 1);
                return read.error().isEmpty()
                        && (!LogProgress.hasPendingTimers(read.records()) || System.nanoTime() - deadline > 0);
            });
        }
    }

    /** Reads the whole log, and returns its next position. */
    private static long readAll(LogCaller caller, String log) {
        AtomicLong next = new AtomicLong();
        Await.until("all of " + log + " is read", TIMEOUT, () -> {
            caller.info(log)
                    .map(info -> caller.read(log, Reader.FINAL, info.first()))
                    .filter(read -> read.error().isEmpty() && read.firstLeft() == 0)
                    .ifPresent(read -> next.set(read.next()));
            return next.get() > 0;
        });
        return next.get();
    }

    private void awaitSubscribers(String log, long next) {
        Await.until(
                "every subscriber of " + log + " has reached position " + next,
                TIMEOUT,
                () -> subscribers.stream()
                        .allMatch(subscriber -> !subscriber.log().equals(log) || subscriber.next() >= next));
    }
}
