import java.io.PrintStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The load of "bench.sh queue", which is the same for every system. The commands are "drain JOBS CONCURRENCY" and
 * "start PAUSE_MILLIS SECONDS". For each, it prints a line of results.
 */
final class QueueLoad {
    static final long TIMEOUT_SECONDS = 120;
    private static final byte[] JOB = new byte[64];
    private static final int APPENDS_IN_FLIGHT = 1000;
    private static final int STARTS_PER_SECOND_MAX = 100_000;

    /** A system's own Java client. */
    interface Client {
        /** The result is complete once the job is synced and acknowledged. */
        CompletableFuture<?> append(byte[] job);

        /** Starts workers that run the handler for each job, and then complete that job durably. */
        AutoCloseable work(int concurrency, Runnable handler) throws Exception;

        /** Returns the number of jobs that the servers do not know to be complete. */
        long open() throws Exception;
    }

    private QueueLoad() {}

    static void serve(Callable<Client> connect) throws Exception {
        PrintStream reports = System.out;
        // The libraries log to standard output, which is reserved for the reports.
        System.setOut(System.err);
        Client client = connect.call();
        reports.println("ready");
        for (Scanner orders = new Scanner(System.in); orders.hasNext(); ) {
            try {
                reports.println(orders.next().equals("drain")
                        ? drain(client, orders.nextInt(), orders.nextInt())
                        : start(client, orders.nextInt(), orders.nextInt()));
            } catch (Exception e) {
                reports.println("failed: " + e);
            }
        }
    }

    /** Fills the queue, and then measures the time until all of its jobs are complete. */
    private static String drain(Client client, int jobs, int concurrency) throws Exception {
        for (int left = jobs; left > 0; left -= APPENDS_IN_FLIGHT) {
            Stream.generate(() -> client.append(JOB)).limit(Math.min(left, APPENDS_IN_FLIGHT)).toList()
                    .forEach(CompletableFuture::join);
        }
        Semaphore handled = new Semaphore(0);
        long start = System.nanoTime();
        try (AutoCloseable workers = client.work(concurrency, handled::release)) {
            await(handled, jobs);
            awaitCompletion(client);
            return String.format(Locale.ROOT, "requests %d rate %f", jobs, jobs * 1e9 / (System.nanoTime() - start));
        }
    }

    /**
     * Measures the time from the call of an append until a worker starts the job.
     *
     * @param pauseMillis the time before each append, in which the previous job completes
     */
    private static String start(Client client, int pauseMillis, int seconds) throws Exception {
        Semaphore handled = new Semaphore(0);
        long[] nanos = new long[seconds * STARTS_PER_SECOND_MAX];
        int count = 0;
        try (AutoCloseable workers = client.work(8, handled::release)) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            while (count < nanos.length && System.nanoTime() - end < 0) {
                TimeUnit.MILLISECONDS.sleep(pauseMillis);
                long start = System.nanoTime();
                CompletableFuture<?> appended = client.append(JOB);
                await(handled, 1);
                nanos[count++] = System.nanoTime() - start;
                appended.join();
            }
            awaitCompletion(client);
        }
        Arrays.sort(nanos, 0, count);
        return String.format(Locale.ROOT, "requests %d rate %f p50 %f p99 %f",
                count, (double) count / seconds, nanos[count / 2] / 1e6, nanos[count * 99 / 100] / 1e6);
    }

    private static void await(Semaphore handled, int jobs) throws InterruptedException {
        if (!handled.tryAcquire(jobs, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("a job was not started");
        }
    }

    private static void awaitCompletion(Client client) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (client.open() > 0) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException("a job was not completed");
            }
        }
    }
}
