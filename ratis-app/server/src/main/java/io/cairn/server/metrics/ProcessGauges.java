package io.cairn.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.sun.management.UnixOperatingSystemMXBean;
import io.cairn.consensus.metrics.MetricFamily;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;

/** Gauges of the process and its JVM, under the names that Prometheus' own clients use. */
public final class ProcessGauges {
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final int KIB = 1024;
    private static final double MILLIS_PER_SECOND = 1000;
    private static final double NANOS_PER_SECOND = 1e9;

    private ProcessGauges() {}

    public static void register(MetricRegistry registry) {
        registry.<Gauge<?>>register(MetricFamily.PROCESS_RESIDENT_MEMORY_BYTES.series(), ProcessGauges::residentBytes);
        double start = ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND;
        registry.<Gauge<?>>register(MetricFamily.PROCESS_START_TIME_SECONDS.series(), () -> start);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            registry.<Gauge<?>>register(
                    MetricFamily.PROCESS_CPU_SECONDS_TOTAL.series(),
                    () -> system.getProcessCpuTime() / NANOS_PER_SECOND);
            registry.<Gauge<?>>register(MetricFamily.PROCESS_OPEN_FDS.series(), system::getOpenFileDescriptorCount);
            registry.<Gauge<?>>register(MetricFamily.PROCESS_MAX_FDS.series(), system::getMaxFileDescriptorCount);
        }
        addJvm(registry);
    }

    private static void addJvm(MetricRegistry registry) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        registry.<Gauge<?>>register(
                MetricFamily.JVM_MEMORY_USED_BYTES.series("heap"),
                () -> memory.getHeapMemoryUsage().getUsed());
        registry.<Gauge<?>>register(
                MetricFamily.JVM_MEMORY_USED_BYTES.series("nonheap"),
                () -> memory.getNonHeapMemoryUsage().getUsed());
        registry.<Gauge<?>>register(
                MetricFamily.JVM_MEMORY_MAX_BYTES.series("heap"),
                () -> memory.getHeapMemoryUsage().getMax());
        registry.<Gauge<?>>register(
                MetricFamily.JVM_THREADS_CURRENT.series(),
                () -> ManagementFactory.getThreadMXBean().getThreadCount());
        for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
            String count = MetricFamily.JVM_GC_COLLECTION_SECONDS_COUNT.series(gc.getName());
            String seconds = MetricFamily.JVM_GC_COLLECTION_SECONDS_SUM.series(gc.getName());
            registry.<Gauge<?>>register(count, gc::getCollectionCount);
            registry.<Gauge<?>>register(seconds, () -> gc.getCollectionTime() / MILLIS_PER_SECOND);
        }
    }

    /** Returns "unknown", which omits the metric, on systems without /proc. */
    private static Object residentBytes() {
        try {
            for (String line : Files.readAllLines(STATUS)) {
                if (line.startsWith("VmRSS:")) {
                    return KIB * Long.parseLong(line.replaceAll("\\D", ""));
                }
            }
        } catch (IOException e) {
            return "unknown";
        }
        return "unknown";
    }
}
