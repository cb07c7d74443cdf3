package io.cairn.server.config;

import io.cairn.common.HostPort;
import io.cairn.consensus.DiskWatermarks;
import io.cairn.server.integrity.CorruptionChecks;
import io.cairn.server.space.AutoCompaction;
import io.cairn.server.trace.Tracing;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads the settings for compaction, corruption checks, disk space and tracing. */
final class MaintenanceSettings {
    private static final long MILLION = 1_000_000;
    private static final AutoCompaction NO_COMPACTION =
            new AutoCompaction(AutoCompaction.Mode.OFF, Duration.ZERO, 0, false);

    private MaintenanceSettings() {}

    static AutoCompaction autoCompaction(LayeredSettings layers) throws ConfigException {
        SettingValue mode = layers.get(Setting.AUTO_COMPACTION_MODE);
        SettingValue retention = layers.get(Setting.AUTO_COMPACTION_RETENTION);
        boolean number = retention.text().matches("\\d+");
        if (number && Quantities.count(retention) == 0) {
            return NO_COMPACTION;
        }
        if (mode.text().equals("revision")) {
            return new AutoCompaction(
                    AutoCompaction.Mode.REVISION, Duration.ZERO, Quantities.count(retention), retention.isDefault());
        }
        if (!mode.text().equals("periodic")) {
            throw mode.invalid("must be periodic or revision");
        }
        Duration period = Quantities.duration(retention, "h");
        return period.isZero()
                ? NO_COMPACTION
                : new AutoCompaction(
                        AutoCompaction.Mode.PERIODIC,
                        Limits.atLeast(retention, period, Limits.RETENTION_MIN),
                        0,
                        retention.isDefault());
    }

    static CorruptionChecks corruptionChecks(LayeredSettings layers) throws ConfigException {
        SettingValue time = layers.get(Setting.COMPACT_HASH_CHECK_TIME);
        boolean afterCompaction = layers.get(Setting.COMPACT_HASH_CHECK).isTrue();
        return new CorruptionChecks(
                layers.get(Setting.INITIAL_CORRUPT_CHECK).isTrue(),
                Quantities.duration(layers.get(Setting.CORRUPT_CHECK_TIME)),
                afterCompaction ? Quantities.duration(time) : Duration.ZERO);
    }

    static DiskWatermarks diskMarks(LayeredSettings layers) throws ConfigException {
        SettingValue warn = layers.get(Setting.DISK_WARN_BYTES);
        SettingValue purge = layers.get(Setting.DISK_PURGE_BYTES);
        SettingValue refuse = layers.get(Setting.DISK_REFUSE_BYTES);
        SettingValue reserve = layers.get(Setting.DISK_RESERVE_BYTES);

        DiskWatermarks marks = new DiskWatermarks(
                Quantities.size(warn), Quantities.size(purge), Quantities.size(refuse), Quantities.size(reserve));
        checkOrder(purge, marks.purgeBytes(), warn, marks.warnBytes());
        checkOrder(refuse, marks.refuseBytes(), purge, marks.purgeBytes());
        checkOrder(reserve, marks.reserveBytes(), refuse, marks.refuseBytes());
        return marks;
    }
    /** Checks that a more severe threshold does not trigger before a milder one. */
    private static void checkOrder(SettingValue later, long bytes, SettingValue earlier, long bound)
            throws ConfigException {
        if (bytes > bound) {
            throw later.invalid("must be at most " + earlier.setting().flag() + "=" + earlier.text());
        }
    }
    /** Returns null if tracing is disabled; as in etcd, the other tracing settings are then ignored. */
    static @Nullable Tracing tracing(LayeredSettings layers) throws ConfigException {
        if (!layers.get(Setting.ENABLE_DISTRIBUTED_TRACING).isTrue()) {
            return null;
        }
        String instance = layers.get(Setting.DISTRIBUTED_TRACING_INSTANCE_ID).text();
        SettingValue rate = layers.get(Setting.DISTRIBUTED_TRACING_SAMPLING_RATE);
        return new Tracing(
                collector(layers.get(Setting.DISTRIBUTED_TRACING_ADDRESS)),
                layers.get(Setting.DISTRIBUTED_TRACING_SERVICE_NAME).text(),
                instance.isEmpty() ? layers.get(Setting.NAME).text() : instance,
                (double) Limits.between(rate, Quantities.count(rate), 0, MILLION) / MILLION);
    }

    private static HostPort collector(SettingValue address) throws ConfigException {
        try {
            return Addresses.one(new SettingValue(address.setting(), "http://" + address.text(), address.origin()));
        } catch (ConfigException e) {
            throw address.invalid("write HOST:PORT, for example localhost:4317");
        }
    }
}
