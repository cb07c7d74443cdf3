package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import io.cairn.client.CairnClient;
import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits the bytes that an append writes and allocates. Unlike time, these depend little on the host or its load. */
class AppendCostIT {
    private static final int PEERS = 3;
    private static final int LOGS = 16;
    private static final int RECORD_BYTES = 4096;
    private static final int RECORDS_PER_APPEND = 64;

    /** Three Raft log segments. The first is zero-filled, because the peer does not know yet that entries are large. */
    private static final long WARM_UP_BYTES = 24 << 20;

    private static final long MEASURED_BYTES = 64 << 20;
    private static final int LONE_APPENDS = 20;
    private static final int LONE_ROUNDS = 20;

    /** The threads whose writes are excluded, because the kernel's byte count includes some writes to sockets. */
    private static final Pattern NETWORK_THREADS =
            Pattern.compile("grpc.*|client-io.*|peer-port.*|replicator.*", Pattern.DOTALL);

    /** The threads of periodic work. What they allocate grows with the elapsed time, and so with the host's load. */
    private static final Pattern PERIODIC_THREADS = Pattern.compile("cairn-timer|cairn-worker|JvmPauseMonitor.*");

    private final Random random = new Random(0);

    @TempDir
    Path directory;

    @Test
    void shouldWriteEachRecordTwiceAndCopyItFewTimes() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/io")), "NOT RUN: needs the I/O counters of Linux");
        try (CairnCluster cluster = CairnCluster.builder()
                        .peers(PEERS)
                        .dataDirectory(directory)
                        .setting("memory-limit", "1GiB")
                        .setting("election-timeout", "3s")
                        .start();
                CairnClient client = FaultsIT.patient(
                                cluster.peer(cluster.leader()).endpoints())
                        .build()) {
            append(cluster, client, WARM_UP_BYTES);
            long written = writtenBytes();
            long allocated = allocatedBytes();

            append(cluster, client, MEASURED_BYTES);

            assertAtMost(
                    2.3,
                    (double) (writtenBytes() - written) / PEERS / MEASURED_BYTES,
                    "bytes written by a peer for each byte");
            assertAtMost(
                    13,
                    (double) (allocatedBytes() - allocated) / MEASURED_BYTES,
                    "bytes allocated by the client and all peers for each byte");

            assertAtMost(136_000, allocatedForLoneAppend(client), "bytes allocated for a lone append");
        }
    }

    private static void assertAtMost(double limit, double measured, String what) {
        System.out.printf("%.2f %s%n", measured, what);
        assertTrue(measured <= limit, measured + " " + what);
    }

    /** Ends with a snapshot of each peer, so that all records are in files. */
    private void append(CairnCluster cluster, CairnClient client, long bytes) {
        for (int i = 0; i < bytes / RECORD_BYTES / RECORDS_PER_APPEND; i++) {
            client.log("log" + i % LOGS)
                    .append(Stream.generate(this::record)
                            .limit(RECORDS_PER_APPEND)
                            .toList());
        }
        cluster.endpoints().forEach(endpoint -> client.snapshots().create(endpoint, Await.LONG));
    }

    private Bytes record() {
        byte[] record = new byte[RECORD_BYTES];
        random.nextBytes(record);
        return Bytes.unsafeWrap(record);
    }

    /** The median of several rounds, since idle peers allocate too. */
    private static long allocatedForLoneAppend(CairnClient client) {
        long[] rounds = new long[LONE_ROUNDS];
        for (int round = 0; round < LONE_ROUNDS; round++) {
            long[] threads = threadsWithoutPeriodicWork();
            long before = allocatedBytes(threads);
            IntStream.range(0, LONE_APPENDS).forEach(i -> client.log("lone").append("record"));
            rounds[round] = (allocatedBytes(threads) - before) / LONE_APPENDS;
        }
        Arrays.sort(rounds);
        return rounds[LONE_ROUNDS / 2];
    }

    private static long[] threadsWithoutPeriodicWork() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !PERIODIC_THREADS.matcher(thread.getName()).matches())
                .mapToLong(Thread::threadId)
                .toArray();
    }

    private static long writtenBytes() throws IOException {
        long bytes = wchar(Path.of("/proc/self"));
        for (Path thread : DurableFiles.list(Path.of("/proc/self/task"))) {
            try {
                bytes -= NETWORK_THREADS
                                .matcher(Files.readString(thread.resolve("comm")))
                                .matches()
                        ? wchar(thread)
                        : 0;
            } catch (IOException ended) {
                // The thread has exited. It was not a network thread, because those live as long as the cluster.
            }
        }
        return bytes;
    }

    private static long wchar(Path task) throws IOException {
        return Long.parseLong(Files.readAllLines(task.resolve("io")).get(1).substring("wchar: ".length()));
    }

    /** Returns the bytes allocated by all live threads. A thread that exits can only reduce a measured difference. */
    private static long allocatedBytes() {
        return allocatedBytes(ManagementFactory.getThreadMXBean().getAllThreadIds());
    }

    private static long allocatedBytes(long[] threads) {
        return LongStream.of(((ThreadMXBean) ManagementFactory.getThreadMXBean()).getThreadAllocatedBytes(threads))
                .filter(bytes -> bytes > 0)
                .sum();
    }
}
