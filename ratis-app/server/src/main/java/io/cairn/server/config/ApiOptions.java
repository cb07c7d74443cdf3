package io.cairn.server.config;

import io.cairn.server.etcd.auth.Authentication;
import io.cairn.server.integrity.CorruptionChecks;
import io.cairn.server.port.http.HttpOptions;
import io.cairn.server.rpc.ClientAddresses;
import io.cairn.server.rpc.RequestLimits;
import io.cairn.server.space.AutoCompaction;
import io.cairn.server.trace.Tracing;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an {@code ApiServer}.
 *
 * @param quotaBytes store size at which writes are rejected
 * @param watchProgressInterval interval between progress notifications, for watches that request them
 * @param tracing null if tracing is disabled
 */
public record ApiOptions(
        ClientAddresses clients,
        HttpOptions http,
        RequestLimits limits,
        long quotaBytes,
        AutoCompaction autoCompaction,
        CorruptionChecks corruptionChecks,
        Duration watchProgressInterval,
        @Nullable Tracing tracing,
        Authentication authentication) {}
