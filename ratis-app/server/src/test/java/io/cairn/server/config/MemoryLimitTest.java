package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.consensus.MemoryPlan;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests where a peer's memory limit comes from, and which limits are rejected. */
final class MemoryLimitTest {
    private static final long MIB = 1 << 20;
    private static final Map<String, String> NO_CGROUP = Map.of();

    @Test
    void shouldPreferTheSettingThenTheCgroupThenTheDefault() throws ConfigException {
        assertEquals(new MemoryPlan(256 * MIB, 96 * MIB), read(cgroup(512), "--memory-limit=256MiB"));
        assertEquals(new MemoryPlan(512 * MIB, 224 * MIB), read(cgroup(512)));
        assertEquals(new MemoryPlan(1024 * MIB, 480 * MIB), read(NO_CGROUP));
    }

    @Test
    void shouldNotCountOnMoreHeapThanTheJvmHas() throws ConfigException {
        assertEquals(
                Runtime.getRuntime().maxMemory(),
                read(NO_CGROUP, "--memory-limit=100TiB").heapBytes());
    }

    @Test
    void shouldTakeAQuarterOfTheHeapOfAnApplicationWithinBounds() {
        assertEquals(
                96 * MIB, MemoryPlan.of(MemoryPlan.limitInSharedHeap(128 * MIB)).heapBytes());
        assertEquals(
                256 * MIB,
                MemoryPlan.of(MemoryPlan.limitInSharedHeap(1024 * MIB)).heapBytes());
        assertEquals(
                480 * MIB,
                MemoryPlan.of(MemoryPlan.limitInSharedHeap(8192 * MIB)).heapBytes());
    }

    @Test
    void shouldRejectALimitThatCannotWork() {
        assertEquals(
                "--memory-limit=255MiB (from the command line): a peer needs at least 256MiB",
                refusal(NO_CGROUP, "--memory-limit=255MiB"));
        assertEquals(
                "--memory-limit=auto (default): the cgroup allows 200MiB, but a peer needs at least 256MiB",
                refusal(cgroup(200)));
        assertEquals(
                "--memory-limit=1GiB (from the command line): the cgroup allows only 512MiB",
                refusal(cgroup(512), "--memory-limit=1GiB"));
        assertEquals(
                "--memory-limit=256MiB (from the command line): a peer needs at least 544MiB for"
                        + " --max-request-bytes=10MiB",
                refusal(NO_CGROUP, "--memory-limit=256MiB", "--max-request-bytes=10MiB"));
    }

    private static Map<String, String> cgroup(long mebibytes) {
        return Map.of(MemoryLimit.CGROUP_VARIABLE, String.valueOf(mebibytes * MIB));
    }

    private static String refusal(Map<String, String> env, String... flags) {
        return assertThrows(ConfigException.class, () -> read(env, flags)).getMessage();
    }

    private static MemoryPlan read(Map<String, String> env, String... flags) throws ConfigException {
        return PeerConfigReader.read(flags, env, warning -> {}).consensus().memory();
    }
}
