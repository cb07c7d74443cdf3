import java.io.PrintStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * The load of "bench.sh logs", which is the same for every system. For each measurement, it reads a command and prints
 * a line of results. The commands are "append BYTES IN_FLIGHT SECONDS", the same with "append-json" and "append-labelled",
 * "follow SECONDS", "spread MIB" and "read
 * RECORDS".
 */
final class LogLoad {
    static final Map<String, String> HEADERS = Map.of("type", "OrderPlaced", "schema", "2");

    /** The number of distinct tags, which the records have in turn. */
    private static final int TAGS = 1000;

    private static final int FOLLOWED_BYTES = 256;

    /** The parameters of "spread": the number of logs, the record size, and the number of appends in flight. */
    private static final int SPREAD_LOGS = 16;

    private static final int SPREAD_BYTES = 1024;
    private static final int SPREAD_IN_FLIGHT = 4096;

    /** The total record count and the record size of "read". The total is the same for short and long logs. */
    private static final long READ_RECORDS = 10_000_000;

    private static final int READ_BYTES = 64;
    private static final int TIMEOUT_SECONDS = 60;

    /** A system's own Java client. Log 0 exists in all systems, and others only in Cairn. */
    interface Client {
        /** The result is complete once the record is synced and acknowledged. */
        CompletableFuture<?> append(int log, byte[] record);

        /** Appends to log 0 with {@link #HEADERS} and a tag. Only Cairn and NATS can select records by it. */
        CompletableFuture<?> append(byte[] record, String tag);

        /** Subscribes to log 0 from its end, on a separate connection. */
        Follower follow() throws Exception;

        /** Reads a log from its start, and returns the number of records. */
        default long read(int log) {
            throw new UnsupportedOperationException("read");
        }
    }

    interface Follower {
        /** Waits for one record. */
        void next() throws Exception;

        void close() throws Exception;
    }

    private final Client client;
    private long[] latencies = new long[1 << 20];
    private Samples source = Samples.DEFAULT;
    private boolean labelled;
    private int count;
    private volatile Throwable failure;

    private LogLoad(Client client) {
        this.client = client;
    }

    static void serve(Callable<Client> connect) throws Exception {
        PrintStream reports = System.out;
        // The libraries log to standard output, which is reserved for the reports.
        System.setOut(System.err);
        Client client = connect.call();
        reports.println("ready");
        for (Scanner orders = new Scanner(System.in); orders.hasNext(); ) {
            try {
                reports.println(new LogLoad(client).turn(orders));
            } catch (Exception e) {
                reports.println("failed: " + e);
            }
        }
    }

    private String turn(Scanner order) throws Exception {
        long start = System.nanoTime();
        switch (order.next()) {
            case "append" -> append(0, 1, order.nextInt(), order.nextInt(), until(order.nextInt()));
            case "append-json" -> {
                source = Samples.JSON;
                append(0, 1, order.nextInt(), order.nextInt(), until(order.nextInt()));
            }
            case "append-labelled" -> {
                labelled = true;
                append(0, 1, order.nextInt(), order.nextInt(), until(order.nextInt()));
            }
            case "spread" -> append(0, SPREAD_LOGS, SPREAD_BYTES, SPREAD_IN_FLIGHT, upTo((order.nextLong() << 20) / SPREAD_BYTES));
            case "follow" -> {
                return follow(order.nextInt());
            }
            case "read" -> {
                return read(order.nextInt());
            }
            default -> throw new IllegalArgumentException("unknown order");
        }
        return report(start);
    }

    private static LongPredicate until(int seconds) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return sent -> System.nanoTime() - end < 0;
    }

    private static LongPredicate upTo(long records) {
        return sent -> sent < records;
    }

    private void append(int firstLog, int logs, int bytes, int inFlight, LongPredicate more) throws Exception {
        Semaphore window = new Semaphore(inFlight);
        for (long sent = 0; more.test(sent) && failure == null; sent++) {
            acquire(window, 1);
            byte[] record = source.record(bytes);
            long start = System.nanoTime();
            CompletableFuture<?> acknowledged = labelled
                    ? client.append(record, "customer" + sent % TAGS)
                    : client.append(firstLog + (int) (sent % logs), record);
            acknowledged.whenComplete((response, failed) -> {
                failure = failed == null ? failure : failed;
                done(start);
                window.release();
            });
        }
        acquire(window, inFlight);
        if (failure != null) {
            throw new IllegalStateException(failure.toString());
        }
    }

    private static void acquire(Semaphore window, int permits) throws InterruptedException {
        if (!window.tryAcquire(permits, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("an append had no response");
        }
    }

    private String follow(int seconds) throws Exception {
        Follower follower = client.follow();
        long began = System.nanoTime();
        for (LongPredicate more = until(seconds); more.test(0); ) {
            byte[] record = source.record(FOLLOWED_BYTES);
            long start = System.nanoTime();
            CompletableFuture<?> acknowledged = client.append(0, record);
            follower.next();
            done(start);
            acknowledged.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
        String report = report(began);
        follower.close();
        return report;
    }

    /** Measures reading a log with this many records. The first call for each size fills the log. */
    private String read(int records) throws Exception {
        int log = SPREAD_LOGS + records;
        if (client.read(log) == 0) {
            append(log, 1, READ_BYTES, SPREAD_IN_FLIGHT, upTo(records));
        }
        long start = System.nanoTime();
        long read = 0;
        while (read < Math.min(READ_RECORDS, 200L * records)) {
            read += client.read(log);
        }
        return String.format(Locale.ROOT, "rate %f", read * 1e9 / (System.nanoTime() - start));
    }

    private synchronized void done(long startNanos) {
        if (count == latencies.length) {
            latencies = Arrays.copyOf(latencies, 2 * count);
        }
        latencies[count++] = System.nanoTime() - startNanos;
    }

    private synchronized String report(long startNanos) {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        Arrays.sort(latencies, 0, count);
        return String.format(
                Locale.ROOT,
                "requests %d rate %f p50 %f p99 %f",
                count,
                count / seconds,
                latencies[count / 2] / 1e6,
                latencies[(int) (count * 99L / 100)] / 1e6);
    }
}
