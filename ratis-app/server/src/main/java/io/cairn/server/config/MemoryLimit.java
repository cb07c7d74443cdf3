package io.cairn.server.config;

import io.cairn.consensus.MemoryPlan;

/**
 * Reads and validates --memory-limit. The start scripts also read this setting to size the JVM, but they do not
 * validate it.
 */
final class MemoryLimit {
    /** The limit of the peer's cgroup, in bytes. scripts/lib/memory.sh sets this variable if there is a limit. */
    static final String CGROUP_VARIABLE = "CAIRN_CGROUP_MEMORY";

    private static final long MIB = 1 << 20;

    private MemoryLimit() {}

    static MemoryPlan read(LayeredSettings layers, int maxRequestBytes) throws ConfigException {
        SettingValue given = layers.get(Setting.MEMORY_LIMIT);
        boolean automatic = given.text().equals("auto");
        String cgroup = layers.cgroupMemory();
        long available = cgroup == null ? MemoryPlan.LIMIT_DEFAULT : Quantities.size(given.with(cgroup));
        long limit = automatic ? available : Quantities.size(given);
        if (cgroup != null && limit > available) {
            throw given.invalid("the cgroup allows only " + available / MIB + "MiB");
        }
        long needed = MemoryPlan.limitForRequests(maxRequestBytes);
        if (limit < needed) {
            SettingValue request = layers.get(Setting.MAX_REQUEST_BYTES);
            throw given.invalid((automatic ? "the cgroup allows " + limit / MIB + "MiB, but " : "")
                    + "a peer needs at least " + (needed + MIB - 1) / MIB + "MiB"
                    + (needed > MemoryPlan.LIMIT_MIN
                            ? " for " + request.setting().flag() + "=" + request.text()
                            : ""));
        }
        return MemoryPlan.of(limit);
    }
}
