import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;

/**
 * The load of "bench.sh embedded", which is the same for all libraries. Threads submit commands to the leader of three
 * peers in this JVM, and each waits for its result, or one thread keeps many commands in flight. For each measurement,
 * this class reads "callers COUNT SECONDS" or "in-flight COUNT SECONDS" from standard input and prints a line of results.
 */
final class CommandLoad {
    /** A command begins with the number of the counter that it increments, in this many bytes. */
    static final int KEY_BYTES = Integer.BYTES;

    private static final int COUNTERS = 100_000;
    private static final int COMMAND_BYTES = 256;
    private static final int TIMEOUT_SECONDS = 10;

    /**
     * Submits a command. The result is complete once a majority has synced the command and the leader has applied it.
     */
    interface Leader {
        CompletableFuture<?> submit(byte[] command);
    }

    interface Cluster {
        Leader leader() throws InterruptedException;
    }

    private final Leader leader;
    private final LongAdder errors = new LongAdder();

    private CommandLoad(Leader leader) {
        this.leader = leader;
    }

    static void serve(Callable<Cluster> start) throws Exception {
        PrintStream reports = System.out;
        // The libraries log to standard output, which is reserved for the reports.
        System.setOut(System.err);
        Cluster cluster = start.call();
        cluster.leader();
        reports.println("ready");
        ExecutorService threads = Executors.newCachedThreadPool();
        Scanner orders = new Scanner(System.in);
        while (orders.hasNext()) {
            reports.println(new CommandLoad(cluster.leader()).turn(threads, orders.next(), orders.nextInt(), orders.nextInt()));
        }
    }

    private String turn(ExecutorService threads, String kind, int concurrency, int seconds) throws Exception {
        long start = System.nanoTime();
        long end = start + TimeUnit.SECONDS.toNanos(seconds);
        List<Callable<List<Long>>> callers = kind.equals("callers")
                ? Collections.nCopies(concurrency, () -> callUntil(end))
                : List.of(() -> sendUntil(end, concurrency));
        List<Long> nanos = new ArrayList<>();
        List<Future<List<Long>>> finished = threads.invokeAll(callers);
        double took = (System.nanoTime() - start) / 1e9;
        for (Future<List<Long>> one : finished) {
            nanos.addAll(one.get());
        }
        Collections.sort(nanos);
        int count = nanos.size();
        return String.format(
                Locale.ROOT,
                "requests %d rate %f p50 %f p99 %f errors %d",
                count,
                count / took,
                nanos.get(count / 2) / 1e6,
                nanos.get(count * 99 / 100) / 1e6,
                errors.sum());
    }

    /** Returns the latencies of the commands that succeeded, in nanoseconds. */
    private List<Long> callUntil(long endNanos) throws InterruptedException {
        List<Long> nanos = new ArrayList<>();
        while (System.nanoTime() - endNanos < 0) {
            byte[] command = command();
            long start = System.nanoTime();
            try {
                leader.submit(command).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                nanos.add(System.nanoTime() - start);
            } catch (ExecutionException | TimeoutException e) {
                errors.increment();
            }
        }
        return nanos;
    }

    /** Like {@link #callUntil}, without waiting for each result. */
    private List<Long> sendUntil(long endNanos, int inFlight) throws InterruptedException, TimeoutException {
        List<Long> nanos = Collections.synchronizedList(new ArrayList<>());
        Semaphore window = new Semaphore(inFlight);
        while (System.nanoTime() - endNanos < 0) {
            acquire(window, 1);
            long start = System.nanoTime();
            leader.submit(command()).whenComplete((result, failure) -> {
                if (failure == null) {
                    nanos.add(System.nanoTime() - start);
                } else {
                    errors.increment();
                }
                window.release();
            });
        }
        acquire(window, inFlight);
        return nanos;
    }

    private static void acquire(Semaphore window, int permits) throws InterruptedException, TimeoutException {
        if (!window.tryAcquire(permits, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new TimeoutException("a command had no result");
        }
    }

    private static byte[] command() {
        byte[] command = new byte[COMMAND_BYTES];
        ThreadLocalRandom.current().nextBytes(command);
        ByteBuffer.wrap(command).putInt(ThreadLocalRandom.current().nextInt(COUNTERS));
        return command;
    }
}
