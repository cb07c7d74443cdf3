import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The load of "bench.sh jobs", which is the same for every system. The first command is "fill ENTITIES BYTES RECORDS".
 * Each later one is "JOB SECONDS", for which this class prints a line of results.
 */
final class JobLoad {
    /** The stream that is one long log. {@link #ORDERS} and {@link #ENTITIES} have a log for each entity. */
    static final String EVENTS = "events";

    /** One log with large records. */
    static final String LARGE = "large";

    static final String ORDERS = "orders";
    static final String ENTITIES = "entities";
    static final int RECORDS_PER_ORDER = 3;
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final int IN_FLIGHT = 1000;
    private static final int LARGE_BYTES = 16 << 10;
    private static final int LARGE_RECORDS_DIVISOR = 100;
    private static final long QUIET_PAUSE_MILLIS = 5;

    /** A system's own Java client. A write is complete once it is synced and acknowledged. */
    interface Client {
        CompletableFuture<?> append(String stream, int entity, byte[] record);

        /** Reads the first records of a stream, in commit order. */
        void replay(String stream, int records) throws Exception;

        /** Like {@link #replay}, with a call that ends by itself. */
        default void read(String stream, int records) {
            throw new UnsupportedOperationException("read");
        }

        /**
         * Consumes {@link #EVENTS} from its start with a new stored position, until the records or the time are used up.
         * Returns the number of records that were handled and committed.
         *
         * @param transforms whether to append one record for each, exactly once
         */
        long consume(boolean transforms, int records, long endNanos) throws Exception;

        /** Returns the number of records of one of the {@link #ORDERS}, by reading them. */
        default long load(int entity) throws Exception {
            throw new UnsupportedOperationException("load");
        }

        /** Runs "put", "get", "command" or "query" on a key. */
        default CompletableFuture<?> call(String job, int key, byte[] value) {
            throw new UnsupportedOperationException(job);
        }
    }

    private final Callable<Client> connect;
    private final Client client;
    private Client writer;
    private int entities;
    private int bytes;
    private int records;

    private JobLoad(Callable<Client> connect) throws Exception {
        this.connect = connect;
        this.client = connect.call();
    }

    static void serve(Callable<Client> connect) throws Exception {
        PrintStream reports = System.out;
        // The libraries log to standard output, which is reserved for the reports.
        System.setOut(System.err);
        JobLoad load = new JobLoad(connect);
        reports.println("ready");
        for (Scanner orders = new Scanner(System.in); orders.hasNextLine(); ) {
            try {
                reports.println(load.turn(orders.nextLine().split(" ")));
            } catch (Exception e) {
                reports.println("failed: " + e);
            }
        }
    }

    private String turn(String[] order) throws Exception {
        long start = System.nanoTime();
        int number = Integer.parseInt(order[1]);
        long end = start + TimeUnit.SECONDS.toNanos(number);
        IntPredicate inTime = sent -> System.nanoTime() - end < 0;
        if (order[0].equals("quiet")) {
            return writeBesideReplay(inTime);
        }
        long items = switch (order[0]) {
            case "fill" -> fill(number, Integer.parseInt(order[2]), Integer.parseInt(order[3]));
            case "fill-large" -> send(i -> i < largeRecords(), i -> client.append(LARGE, 0, Samples.DEFAULT.record(LARGE_BYTES)));
            case "fill-keys" -> send(key -> key < entities, key -> client.call("put", key, record()))
                    + send(key -> key < entities, key -> client.call("command", key, record()));
            case "append" -> send(inTime, sent -> client.append(ENTITIES, anyEntity(), record()));
            case "put", "get", "command", "query" -> send(inTime, sent -> client.call(order[0], anyEntity(), record()));
            case "replay" -> repeat(inTime, () -> replay(EVENTS, records));
            case "replay-large" -> repeat(inTime, () -> replay(LARGE, largeRecords()));
            case "read" -> repeat(inTime, this::read);
            case "replay-entities" -> repeat(inTime, () -> replay(ORDERS, RECORDS_PER_ORDER * entities));
            case "load" -> repeat(inTime, this::load);
            case "consume", "transform" -> repeat(inTime, () -> client.consume(order[0].equals("transform"), records, end));
            default -> throw new IllegalArgumentException("unknown order " + order[0]);
        };
        return String.format(Locale.ROOT, "requests %d rate %f", items, items * 1e9 / (System.nanoTime() - start));
    }

    /** Each order is created in turn, and gets its later records in random order. */
    private long fill(int entityCount, int recordBytes, int recordCount) throws InterruptedException {
        entities = entityCount;
        bytes = recordBytes;
        records = recordCount;
        long sent = send(i -> i < records, i -> client.append(EVENTS, 0, record()));
        List<Integer> orders = new ArrayList<>(IntStream.range(0, entities).boxed().toList());
        for (int pass = 0; pass < RECORDS_PER_ORDER; pass++) {
            sent += send(i -> i < entities, i -> client.append(ORDERS, orders.get(i), record()));
            Collections.shuffle(orders, new Random(pass));
        }
        return sent;
    }

    private long replay(String stream, int count) throws Exception {
        client.replay(stream, count);
        return count;
    }

    private int largeRecords() {
        return records / LARGE_RECORDS_DIVISOR;
    }

    private long read() {
        client.read(EVENTS, records);
        return records;
    }

    /** Measures the latency of single appends from a second client. */
    private String writeBesideReplay(IntPredicate inTime) throws Exception {
        if (writer == null) {
            writer = connect.call();
        }
        FutureTask<Long> replays = new FutureTask<>(() -> repeat(inTime, () -> replay(EVENTS, records)));
        new Thread(replays).start();
        List<Long> nanos = new ArrayList<>();
        while (!replays.isDone()) {
            long start = System.nanoTime();
            writer.append(ENTITIES, 0, record()).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            nanos.add(System.nanoTime() - start);
            TimeUnit.MILLISECONDS.sleep(QUIET_PAUSE_MILLIS);
        }
        replays.get();
        Collections.sort(nanos);
        return String.format(
                Locale.ROOT, "p50 %f p99 %f", nanos.get(nanos.size() / 2) / 1e6, nanos.get(nanos.size() * 99 / 100) / 1e6);
    }

    private long load() throws Exception {
        long found = client.load(anyEntity());
        if (found != RECORDS_PER_ORDER) {
            throw new IllegalStateException("an order has " + found + " records");
        }
        return 1;
    }

    private static long repeat(IntPredicate more, Callable<Long> job) throws Exception {
        long items = 0;
        while (more.test(0)) {
            items += job.call();
        }
        return items;
    }

    private static long send(IntPredicate more, IntFunction<CompletableFuture<?>> request) throws InterruptedException {
        Semaphore window = new Semaphore(IN_FLIGHT);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        int sent = 0;
        for (; more.test(sent) && failure.get() == null; sent++) {
            acquire(window, 1);
            request.apply(sent).whenComplete((response, failed) -> {
                failure.compareAndSet(null, failed);
                window.release();
            });
        }
        acquire(window, IN_FLIGHT);
        if (failure.get() != null) {
            throw new IllegalStateException(failure.get().toString());
        }
        return sent;
    }

    private static void acquire(Semaphore window, int permits) throws InterruptedException {
        if (!window.tryAcquire(permits, TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("a request had no response");
        }
    }

    private int anyEntity() {
        return ThreadLocalRandom.current().nextInt(entities);
    }

    private byte[] record() {
        return Samples.DEFAULT.record(bytes);
    }
}
