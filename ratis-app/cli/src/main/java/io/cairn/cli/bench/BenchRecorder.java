package io.cairn.cli.bench;

import io.cairn.cli.text.Console;
import io.cairn.cli.text.Json;
import io.cairn.common.GoDuration;
import io.grpc.Status;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Records latencies and errors between the end of the warm-up and the end of the run. Thread-safe. */
final class BenchRecorder {
    static final int ERROR_PAUSE_MILLIS = 20;

    private static final int DIGITS = 3;
    private static final long LATENCY_MAX_MICROS = TimeUnit.MINUTES.toMicros(10);

    private final BenchPlan plan;
    private final long startNanos = System.nanoTime();
    private final long measureNanos;
    private final long endNanos;
    private final Histogram micros = new ConcurrentHistogram(LATENCY_MAX_MICROS, DIGITS);
    private final LongAdder errors = new LongAdder();
    private volatile String lastError = "";

    BenchRecorder(BenchPlan plan) {
        this.plan = plan;
        this.measureNanos = startNanos + plan.warmup().toNanos();
        this.endNanos = measureNanos + plan.duration().toNanos();
    }

    long startNanos() {
        return startNanos;
    }

    boolean isOver(long nowNanos) {
        return nowNanos - endNanos >= 0;
    }

    /**
     * Records a response, unless it arrived during the warm-up or after the run. With a fixed rate, a response counts
     * if its request was due during the measurement, however late the response arrives. Otherwise the slowest requests
     * would be omitted.
     */
    void record(Status status, long sinceNanos) {
        long now = System.nanoTime();
        long at = plan.rate() == 0 ? now : sinceNanos;
        if (at - measureNanos < 0 || at - endNanos > 0) {
            return;
        }
        if (status.isOk()) {
            long latency = TimeUnit.NANOSECONDS.toMicros(now - sinceNanos);
            micros.recordValue(Math.min(latency, LATENCY_MAX_MICROS));
        } else {
            errors.increment();
            lastError = why(status);
        }
    }

    /** Describes a failure. Prefers the root cause, which explains a failed connection better than gRPC's message. */
    static String why(Status status) {
        Throwable root = status.getCause();
        while (root != null && root.getCause() != null) {
            root = root.getCause();
        }
        String description = root != null ? root.getMessage() : status.getDescription();
        return description == null ? status.getCode().toString() : description;
    }

    Result result() {
        return new Result(
                plan, micros, errors.sum(), lastError.lines().findFirst().orElse(""));
    }

    /**
     * The result of a run.
     *
     * @param micros latencies of successful requests
     * @param errors number of failed requests
     * @param lastError why the last failed request failed
     */
    record Result(BenchPlan plan, Histogram micros, long errors, String lastError) {
        private static final double[] PERCENTILES = {50, 90, 99, 99.9};

        long done() {
            return micros.getTotalCount();
        }

        double perSecond() {
            return done()
                    * (double) TimeUnit.SECONDS.toNanos(1)
                    / plan.duration().toNanos();
        }

        Json json() {
            Json json = new Json()
                    .put("kind", plan.kind())
                    .put("clients", plan.clients())
                    .put("conns", plan.conns())
                    .put("val_size", plan.valueSize())
                    .put("key_space", plan.keySpace())
                    .put("consistency", plan.serializable() ? "s" : "l")
                    .put("duration_ms", plan.duration().toMillis())
                    .put("requests", done())
                    .put("errors", errors)
                    .putUnlessEmpty("last_error", lastError)
                    .put("requests_per_second", perSecond());
            for (double percentile : PERCENTILES) {
                json.put("p" + name(percentile) + "_micros", micros.getValueAtPercentile(percentile));
            }
            return json.put("max_micros", micros.getMaxValue());
        }

        void print(Console console) {
            console.line(String.format(
                    Locale.ROOT,
                    "%s: %d clients, %d connections, %d B values, %s",
                    plan.kind(),
                    plan.clients(),
                    plan.conns(),
                    plan.valueSize(),
                    GoDuration.format(plan.duration())));
            console.line(
                    String.format(Locale.ROOT, "%.0f requests/s, %d done, %d errors", perSecond(), done(), errors));
            StringBuilder line = new StringBuilder("latency ms:");
            for (double percentile : PERCENTILES) {
                line.append(" p").append(name(percentile)).append(' ');
                line.append(millis(micros.getValueAtPercentile(percentile)));
            }
            console.line(line + " max " + millis(micros.getMaxValue()));
            if (!lastError.isEmpty()) {
                console.line("last error: " + lastError);
            }
        }

        private static String name(double percentile) {
            return percentile == Math.rint(percentile) ? Long.toString((long) percentile) : Double.toString(percentile);
        }

        private static String millis(long micros) {
            return String.format(Locale.ROOT, "%.3f", micros / (double) TimeUnit.MILLISECONDS.toMicros(1));
        }
    }
}
