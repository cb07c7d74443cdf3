package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.ByteSize;
import io.cairn.consensus.MemoryPlan;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the start scripts, the peer and the documented sizing table agree on how to use a memory limit. */
final class MemoryScriptIT {
    private static final Path ROOT = Path.of("..", "..");
    private static final long MIB = 1 << 20;
    private static final String NO_CGROUP = "cgroup_memory() { CGROUP_BYTES=; }; ";
    private static final String UNLIMITED_V1 = "9223372036854771712";

    @TempDir
    Path directory;

    @Test
    void shouldReadTheLimitAsThePeerDoes() throws Exception {
        String properties = write("peer.properties", "#memory-limit=1TiB\n memory-limit = 300 MiB \nname=a")
                .toString();
        String yaml =
                write("etcd.yaml", "name: a\nmemory-limit: '310MiB' # small\n").toString();

        String marked =
                write("marked.properties", "\uFEFFmemory-limit=290MiB\r\n").toString();

        assertSameLimit(1024, Map.of());
        assertSameLimit(290, Map.of(), "--config-file=" + marked);
        assertSameLimit(1536, Map.of(), "--memory-limit=1.5GiB");
        assertSameLimit(2048, Map.of(), "--memory-limit=2Gi");
        assertSameLimit(15_625, Map.of(), "--memory-limit=16.384 GB");
        assertSameLimit(320, Map.of(), "--memory-limit=1GiB", "--memory-limit", "335544320");
        assertSameLimit(330, Map.of("CAIRN_MEMORY_LIMIT", "2GiB"), "-memory-limit=0330mib");
        assertSameLimit(1024, Map.of("CAIRN_MEMORY_LIMIT", "2GiB"), "--memory-limit=auto");
        assertSameLimit(2048, Map.of("CAIRN_MEMORY_LIMIT", "2GiB", "ETCD_MEMORY_LIMIT", "3GiB"));
        assertSameLimit(3072, Map.of("ETCD_MEMORY_LIMIT", "3GiB"), "--config-file", properties);
        assertSameLimit(300, Map.of("CAIRN_CONFIG_FILE", properties));
        assertSameLimit(310, Map.of("CAIRN_CONFIG_FILE", properties), "--config-file=" + yaml);
    }

    @Test
    void shouldParseRandomSizesAsThePeerDoes() throws Exception {
        Random random = new Random(0);
        List<String> units = List.of("kB", "KiB", " MB", "mib", "Mi", "GB", " GiB", "gi", "TB", "TiB");
        String[] sizes = Stream.generate(() -> random.nextInt(5000)
                        + (random.nextBoolean() ? "" : "." + "0".repeat(random.nextInt(3)) + random.nextInt(1000))
                        + units.get(random.nextInt(units.size())))
                .limit(500)
                .toArray(String[]::new);
        assertEquals(
                Stream.of(sizes)
                        .map(size -> size + "=" + ByteSize.parse(size) / MIB)
                        .toList(),
                bash("for size; do read_mebibytes \"$size\"; echo \"$size=$MEMORY_MIB\"; done", Map.of(), sizes)
                        .lines()
                        .toList());
    }

    private static void assertSameLimit(long mebibytes, Map<String, String> env, String... flags) throws Exception {
        MemoryPlan plan =
                PeerConfigReader.read(flags, env, warning -> {}).consensus().memory();
        assertEquals(mebibytes * MIB, plan.limitBytes());
        assertEquals(String.valueOf(mebibytes), bash(NO_CGROUP + "memory_limit \"$@\"; echo $MEMORY_MIB", env, flags));
    }

    @Test
    void shouldFindTheLowestLimitAboveAProcessInCgroupV2() throws Exception {
        write("proc/self/cgroup", "0::/system.slice/cairn.service\n");
        write("sys/fs/cgroup/system.slice/cairn.service/memory.max", "max\n");
        assertEquals("", cgroup());

        write("sys/fs/cgroup/system.slice/memory.max", "2000\n");
        assertEquals("2000", cgroup());

        write("sys/fs/cgroup/system.slice/cairn.service/memory.max", "1000\n");
        assertEquals("1000", cgroup());
    }

    @Test
    void shouldFindTheLimitOfAContainerInCgroupV1() throws Exception {
        write("proc/self/cgroup", "5:cpu:/other\n4:memory:/docker/abc\n0::/\n");
        write("sys/fs/cgroup/memory/other/memory.limit_in_bytes", "1\n");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", UNLIMITED_V1 + "\n");
        assertEquals("", cgroup());

        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "3000\n");
        assertEquals("3000", cgroup());
    }

    @Test
    void shouldLetLocalPeersShareTheirCgroup() throws Exception {
        String share = "cgroup_memory() { CGROUP_BYTES=$((LIMIT << 20)); }; share_memory 3; echo $CAIRN_MEMORY_LIMIT";

        assertEquals("400MiB", bash(share, Map.of("LIMIT", "1200")));
        assertEquals("1024MiB", bash(share, Map.of("LIMIT", "16000")));
        assertEquals("2GiB", bash(share, Map.of("LIMIT", "16000", "CAIRN_MEMORY_LIMIT", "2GiB")));
    }

    @Test
    void shouldGiveTheJvmTheHeapOfThePlan() throws Exception {
        assertEquals(MemoryPlan.DEFAULT, plan(1024));
        assertEquals(MemoryPlan.of(MemoryPlan.LIMIT_MIN), plan(256));
    }

    @Test
    void shouldDocumentThePlan() throws Exception {
        List<MemoryPlan> plans = List.of(plan(256), plan(512), plan(1024), plan(2048), plan(8192));

        assertRow(plans, "heap, MiB", plan -> plan.heapBytes() / MIB);
        assertRow(plans, "requests in progress, MiB", plan -> plan.requestBytes() / MIB);
        assertRow(plans, "responses in progress, MiB", plan -> plan.responseBytes() / MIB);
        assertRow(plans, "connections and streams, MiB", plan -> plan.connectionBytes() / MIB);
        assertRow(plans, "applying one Raft log entry, MiB", plan -> plan.entryBytes() / MIB);
        assertRow(plans, "the store's cache, MiB", plan -> plan.storeCacheBytes() / MIB);
        assertRow(plans, "the cache of rows for writes, MiB", plan -> plan.rowCacheBytes() / MIB);
        assertRow(
                plans,
                "RocksDB's memtable, MiB",
                plan -> Math.min(plan.storeCacheBytes(), StoreOptions.DEFAULT_MEMTABLE_BYTES) / MIB);
        assertRow(plans, "largest `--max-request-bytes`, MiB", MemoryScriptIT::largestRequestMebibytes);
        assertRow(plans, "watches", MemoryPlan::watches);
        assertRow(plans, "leases", MemoryPlan::leases);
        assertRow(plans, "log subscribers", MemoryPlan::subscribers);
        assertRow(plans, "entries in the Raft log", MemoryPlan::logEntries);
    }

    private static void assertRow(List<MemoryPlan> plans, String name, ToLongFunction<MemoryPlan> value)
            throws IOException {
        String row = plans.stream()
                .map(plan -> String.valueOf(value.applyAsLong(plan)))
                .collect(Collectors.joining(" | ", "| " + name + " | ", " |"));
        assertTrue(Files.readString(ROOT.resolve("docs/reference/memory.md")).contains(row), row);
    }

    private static long largestRequestMebibytes(MemoryPlan plan) {
        long bytes = Limits.REQUEST_BYTES_MAX;
        while (MemoryPlan.limitForRequests(bytes) > plan.limitBytes()) {
            bytes -= MIB;
        }
        return bytes / MIB;
    }

    /** The plan of a peer whose heap the scripts have chosen. */
    private static MemoryPlan plan(long mebibytes) throws Exception {
        String flags = bash("MEMORY_MIB=" + mebibytes + "; memory_flags; echo \"${MEMORY_FLAGS[*]}\"", Map.of());
        return new MemoryPlan(mebibytes * MIB, Long.parseLong(flags.replaceAll(".*-Xmx(\\d+)m.*", "$1")) * MIB);
    }

    private String cgroup() throws Exception {
        return bash("cgroup_memory \"$1\"; echo $CGROUP_BYTES", Map.of(), directory.toString());
    }

    private Path write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private static String bash(String script, Map<String, String> env, String... arguments) throws Exception {
        String library = ROOT.resolve("scripts/lib/memory.sh").toString();
        List<String> command = new ArrayList<>(List.of("bash", "-euc", "source \"$0\"; " + script, library));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(env);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(0, process.waitFor(), output);
        return output;
    }
}
