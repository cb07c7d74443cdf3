package io.cairn.consensus.ratis.metrics;

import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.consensus.metrics.MetricName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.metrics.MetricRegistryInfo;

/** Converts Ratis' metric names. The peer, group and follower ids that Ratis embeds in a name become labels. */
final class RatisMetricNames {
    private static final Pattern FOLLOWER =
            Pattern.compile("follower_(?<id>.+)_(?<rest>next_index|match_index|rpc_response_time)");
    private static final Pattern SERVER =
            Pattern.compile("(?<id>.+)_(?<rest>lastHeartbeatElapsedTime|peerCommitIndex|round_trip_time)");

    /** Ratis' names that have an equivalent in etcd. */
    private static final Map<String, String> ETCD =
            Map.of("ratis_log_worker_syncTime_seconds", MetricFamily.ETCD_DISK_WAL_FSYNC_DURATION_SECONDS.metricName());

    private RatisMetricNames() {}

    /** Returns the id of the peer that a registry belongs to. */
    static String peer(MetricRegistryInfo info) {
        return info.getPrefix().replaceFirst("@.*", "");
    }

    static String timer(MetricRegistryInfo info, String name) {
        return of(info, name, "_seconds");
    }

    /** Returns whether the timer is exported, which it is if it has a name of etcd. */
    static boolean isExported(MetricRegistryInfo info, String name) {
        return timer(info, name).startsWith("etcd_");
    }

    /** Returns whether the timer measures syncs of the Raft log, which etcd calls WAL fsyncs. */
    static boolean isLogSync(MetricRegistryInfo info, String name) {
        return info.getMetricsComponentName().equals("log_worker") && name.equals("syncTime");
    }

    static String of(MetricRegistryInfo info, String name) {
        return of(info, name, "");
    }

    private static String of(MetricRegistryInfo info, String name, String unit) {
        List<String> labels = new ArrayList<>();
        int at = info.getPrefix().indexOf('@');
        labels.add("peer");
        labels.add(peer(info));
        if (at >= 0) {
            labels.add("group");
            labels.add(info.getPrefix().substring(at + 1));
        }
        Matcher matcher = (name.startsWith("follower_") ? FOLLOWER : SERVER).matcher(name);
        boolean ofFollower = matcher.matches();
        String rest = ofFollower ? matcher.group("rest") : name;
        String full = info.getApplicationName() + "_" + info.getMetricsComponentName() + "_" + rest + unit;
        if (ofFollower) {
            labels.add(full.startsWith("etcd_") ? "To" : "follower");
            labels.add(matcher.group("id").replaceFirst("@.*", ""));
        }
        return MetricName.of(ETCD.getOrDefault(full, full), labels.toArray(String[]::new));
    }
}
