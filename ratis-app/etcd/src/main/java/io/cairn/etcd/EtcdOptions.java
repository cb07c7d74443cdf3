package io.cairn.etcd;

import io.cairn.etcd.auth.Authentication;
import io.cairn.etcd.corruption.CorruptionChecks;
import io.cairn.etcd.http.HttpOptions;
import io.cairn.etcd.rpc.ClientAddresses;
import io.cairn.etcd.rpc.RequestLimits;
import io.cairn.etcd.space.AutoCompaction;
import io.cairn.etcd.trace.Tracing;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an {@link EtcdServer}.
 *
 * @param quotaBytes store size at which writes are rejected
 * @param watchProgressInterval interval between progress notifications, for watches that request them
 * @param tracing null if tracing is disabled
 */
public record EtcdOptions(
        ClientAddresses clients,
        HttpOptions http,
        RequestLimits limits,
        long quotaBytes,
        AutoCompaction autoCompaction,
        CorruptionChecks corruptionChecks,
        Duration watchProgressInterval,
        @Nullable Tracing tracing,
        Authentication authentication) {}
