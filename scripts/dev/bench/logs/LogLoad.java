import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The load of "bench.sh logs", which is the same for every system. Any failure ends the process. */
abstract class LogLoad {
    private static final int RECORD_BYTES = 256;
    private static final int THREADS = 64;

    /** 1 MiB of records in flight. */
    private static final int WINDOW = 4096;

    /** Far more than a block of any store, so that compression gains nothing. */
    private static final byte[] NOISE = new byte[8 << 20];

    private final Histogram micros = new ConcurrentHistogram(TimeUnit.MINUTES.toMicros(10), 3);

    static {
        new Random(0).nextBytes(NOISE);
    }

    interface Step {
        void run() throws Exception;
    }

    /** Returns once the record is acknowledged. */
    abstract void append(byte[] record) throws Exception;

    abstract CompletableFuture<?> appendAsync(byte[] record);

    /** Follows the log from its end through another server. Each call of the result waits for one record. */
    abstract Callable<?> follow() throws Exception;

    static byte[] record(int length) {
        byte[] record = new byte[length];
        System.arraycopy(NOISE, ThreadLocalRandom.current().nextInt(NOISE.length - length), record, 0, length);
        return record;
    }

    static byte[] record() {
        return record(RECORD_BYTES);
    }

    /** Starts a workload in the background. */
    void start(String workload) throws Exception {
        switch (workload) {
            case "threads" -> {
                for (int i = 0; i < THREADS; i++) {
                    repeat(() -> timed(() -> append(record())));
                }
            }
            case "window" -> appendInWindow();
            case "follow" -> appendAndFollow();
            default -> throw new IllegalArgumentException("unknown workload " + workload);
        }
    }

    private void appendInWindow() {
        Semaphore window = new Semaphore(WINDOW);
        repeat(() -> {
            window.acquire();
            long start = System.nanoTime();
            appendAsync(record()).whenComplete((response, failure) -> {
                if (failure != null) {
                    fail(failure);
                }
                done(start);
                window.release();
            });
        });
    }

    private void appendAndFollow() throws Exception {
        Callable<?> follower = follow();
        repeat(() -> {
            long start = System.nanoTime();
            CompletableFuture<?> acknowledged = appendAsync(record());
            follower.call();
            done(start);
            acknowledged.get();
        });
    }

    final void timed(Step step) throws Exception {
        long start = System.nanoTime();
        step.run();
        done(start);
    }

    private void done(long startNanos) {
        micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos));
    }

    static void repeat(Step step) {
        new Thread(() -> {
            try {
                while (true) {
                    step.run();
                }
            } catch (Exception e) {
                fail(e);
            }
        }).start();
    }

    static void fail(Throwable failure) {
        System.err.println("a request failed: " + failure);
        Runtime.getRuntime().halt(1);
    }

    /** Prints the figures under the names that {@code cairn bench} gives them, and ends the process. */
    final void measure(int warmupSeconds, int seconds) throws InterruptedException {
        TimeUnit.SECONDS.sleep(warmupSeconds);
        micros.reset();
        Duration cpuBefore = cpu();
        long start = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        Histogram measured = micros.copy();
        long nanos = System.nanoTime() - start;
        long count = measured.getTotalCount();
        System.out.printf(
                "{\"requests\":%d,\"requests_per_second\":%d,\"p50_micros\":%d,\"p99_micros\":%d,"
                        + "\"client_cpu_nanos\":%d,\"errors\":0}%n",
                count,
                count * TimeUnit.SECONDS.toNanos(1) / nanos,
                measured.getValueAtPercentile(50),
                measured.getValueAtPercentile(99),
                cpu().minus(cpuBefore).toNanos() / count);
        Runtime.getRuntime().halt(0);
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
