import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ChangeStream;
import io.cairn.client.Cursor;
import io.cairn.client.Follower;
import io.cairn.client.KeyRange;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.PutOptions;
import io.cairn.client.Start;
import io.cairn.client.WatchOptions;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The load of "bench.sh soak". The arguments are the endpoints, the seconds to run, and the number of samples. Prints the minute
 * and the p99 of the writes for each sample, and exits with 1 as soon as a call fails or something is lost or repeated.
 */
final class SoakLoad {
    private static final int LOGS = 16;
    private static final int KEYS = 10_000;
    private static final int VALUE_BYTES = 1024;

    /** The retention limit. It holds five minutes of records, far more than the consumer lags during any fault. */
    private static final long LOG_BYTES = 2 << 20;

    /** Longer than any injected fault. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final int LEASE_SECONDS = 120;
    private static final int RECORDS_PER_COMMIT = 20;

    private interface Step {
        /** @param number the iteration, starting at 0 */
        void run(long number) throws Exception;
    }

    private final List<String> endpoints;
    private final CairnClient client;
    private final BlockingQueue<Long> latencies = new LinkedBlockingQueue<>();
    private final List<Thread> writers = new ArrayList<>();
    private final Map<String, Long> positions = new HashMap<>();
    private final AtomicLong appended = new AtomicLong();
    private final AtomicLong consumed = new AtomicLong();
    private final AtomicLong puts = new AtomicLong();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong commands = new AtomicLong();
    private volatile boolean stopping;

    private SoakLoad(List<String> endpoints) {
        this.endpoints = endpoints;
        this.client = connect();
    }

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        SoakLoad load = new SoakLoad(List.of(args[0].split(",")));
        load.start();
        load.sample(Duration.ofSeconds(Long.parseLong(args[1])), Integer.parseInt(args[2]));
        load.finish();
        System.exit(0);
    }

    private CairnClient connect() {
        return CairnClient.builder(endpoints).requestTimeout(TIMEOUT).connectTimeout(TIMEOUT).build();
    }

    private void start() {
        for (int log = 0; log < LOGS; log++) {
            client.log("events/" + log).retain(Log.Retention.NONE.bytes(LOG_BYTES));
        }
        Cursor cursor = client.logs("events/").cursor("soak");
        ChangeStream changes = client.watches().tail(KeyRange.prefix("keys/"), WatchOptions.DEFAULTS.fromRevision(1));
        run(() -> consume(cursor));
        run(() -> watch(changes));
        write(100, timed(this::append));
        write(50, timed(this::put));
        write(20, timed(this::submit));
        write(2, this::lease);
        write(1, this::visit);
    }

    private void append(long number) {
        require("the position", number / LOGS + 1, client.log("events/" + number % LOGS).append(value()));
        appended.incrementAndGet();
    }

    private void put(long number) {
        client.kv().put(Bytes.utf8("keys/" + number % KEYS), value());
        puts.incrementAndGet();
    }

    private void submit(long number) {
        require("the commands", commands.incrementAndGet(), Codec.LONG.decode(client.machine().submit("alarm " + number)));
    }

    /**
     * Writes a new key with a new lease, which is left to expire. Tolerates an unknown outcome, because client sessions
     * do not deduplicate lease grants, and a fault may lose the response.
     */
    private void lease(long number) {
        try {
            long lease = client.leases().grant(LEASE_SECONDS).id();
            client.kv().put(Bytes.utf8("leased/" + number), value(), PutOptions.DEFAULTS.lease(lease));
        } catch (CairnException e) {
            if (e.applied() != CairnException.Applied.UNKNOWN) {
                throw e;
            }
        }
    }

    /** Opens and closes a client with a subscriber and a watch, so that per-connection leaks accumulate. */
    private void visit(long number) throws InterruptedException {
        try (CairnClient visitor = connect();
                Follower follower = visitor.logs("events/").follow(Start.last(1));
                ChangeStream changes = visitor.watches().tail(KeyRange.prefix("keys/"), WatchOptions.DEFAULTS)) {
            follower.poll(Duration.ofMillis(100));
            changes.poll(Duration.ofMillis(100));
        }
    }

    private void consume(Cursor cursor) throws InterruptedException {
        LogRecord record = cursor.next();
        require("the record", positions.merge(record.log(), 1L, Long::sum), record.position());
        if (consumed.incrementAndGet() % RECORDS_PER_COMMIT == 0) {
            cursor.commit(record);
        }
    }

    private void watch(ChangeStream changes) throws InterruptedException {
        for (var event : changes.next().events()) {
            require("the version", events.getAndIncrement() / KEYS + 1, event.kv().version());
        }
    }

    private interface Task {
        void run() throws Exception;
    }

    private static void run(Task task) {
        thread(() -> {
            while (true) {
                task.run();
            }
        });
    }

    private Step timed(Step step) {
        return number -> {
            long since = System.nanoTime();
            step.run(number);
            latencies.add(System.nanoTime() - since);
        };
    }

    /** Runs the step at the given rate on a new thread. It does not catch up on steps missed during a fault. */
    private void write(int perSecond, Step step) {
        writers.add(thread(() -> {
            for (long number = 0; !stopping; number++) {
                long since = System.nanoTime();
                step.run(number);
                TimeUnit.NANOSECONDS.sleep(since + TimeUnit.SECONDS.toNanos(1) / perSecond - System.nanoTime());
            }
        }));
    }

    private static Thread thread(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        thread.start();
        return thread;
    }

    private void sample(Duration run, int samples) throws InterruptedException {
        for (int sample = 1; sample <= samples; sample++) {
            Thread.sleep(run.toMillis() / samples);
            List<Long> taken = new ArrayList<>();
            latencies.drainTo(taken);
            taken.sort(null);
            if (!taken.isEmpty()) {
                double minute = run.toSeconds() / 60.0 * sample / samples;
                System.out.printf(Locale.ROOT, "%.1f %.1f%n", minute, taken.get(taken.size() * 99 / 100) / 1e6);
            }
        }
    }

    private void finish() throws InterruptedException {
        stopping = true;
        for (Thread writer : writers) {
            writer.join();
        }
        await("the records", appended.get(), consumed::get);
        await("the events", puts.get(), events::get);
        await("the timers", commands.get(), () -> Codec.LONG.decode(client.machine().query("fired")));
        System.err.printf("%d records, %d puts and %d commands with their timers, each seen once%n", appended.get(), puts.get(), commands.get());
    }

    private static void await(String what, long expected, LongSupplier actual) throws InterruptedException {
        for (long end = System.nanoTime() + TIMEOUT.toNanos(); actual.getAsLong() < expected && System.nanoTime() - end < 0; ) {
            Thread.sleep(100);
        }
        require(what, expected, actual.getAsLong());
    }

    private static void require(String what, long expected, long actual) {
        if (actual != expected) {
            throw new IllegalStateException(what + ": " + actual + " instead of " + expected);
        }
    }

    private static Bytes value() {
        byte[] bytes = new byte[VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(bytes);
        return Bytes.unsafeWrap(bytes);
    }
}
