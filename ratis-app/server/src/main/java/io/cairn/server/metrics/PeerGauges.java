package io.cairn.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.cairn.consensus.DiskSpace;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.metrics.ComputedCounter;
import io.cairn.consensus.metrics.MetricName;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.Reads;
import io.cairn.server.space.StoreSize;
import io.cairn.store.View;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** A peer's status as gauges, under etcd's names where the meaning matches and Cairn's otherwise. */
public final class PeerGauges {
    private static final double MILLIS_PER_SECOND = 1000;

    private final MetricRegistry registry;
    private final PeerInfo peer;
    private final Reads reads;

    private PeerGauges(MetricRegistry registry, PeerInfo peer, Reads reads) {
        this.registry = registry;
        this.peer = peer;
        this.reads = reads;
    }

    /** Adds the gauges to the registry. They query the peer when they are read. */
    public static void register(MetricRegistry registry, PeerInfo peer, Reads reads, StoreSize size, long quotaBytes) {
        PeerGauges gauges = new PeerGauges(registry, peer, reads);
        gauges.addRaft();
        gauges.addStore(size, quotaBytes);
        gauges.addUserData();
        gauges.addLog();
        gauges.addDisk();
        gauges.addBackups();
    }

    /**
     * Adds the age of the archive that is furthest behind: -1 if none is expected, and infinite until this peer has had a report of each.
     *
     * @param ageMillis negative if it is not known
     */
    public static void registerArchive(
            MetricRegistry registry, PeerInfo peer, Reads reads, ToLongFunction<View> ageMillis) {
        new PeerGauges(registry, peer, reads).view("cairn_backup_archive_age_seconds", view -> {
            long millis = ageMillis.applyAsLong(view);
            double seconds = millis < 0 ? Double.POSITIVE_INFINITY : millis / MILLIS_PER_SECOND;
            return BackupStatus.mostUrgent(view.backups()).continuous() ? seconds : -1;
        });
    }

    /**
     * Adds the gauges of the full checks. As with backups, a check that never happened is infinitely old.
     *
     * @param interval the interval between scheduled checks; zero if there are none
     */
    public static void registerChecks(MetricRegistry registry, PeerInfo peer, Reads reads, Duration interval) {
        PeerGauges gauges = new PeerGauges(registry, peer, reads);
        gauges.view("cairn_check_age_seconds", view -> age(view.checks().ageMillis(System.currentTimeMillis())));
        gauges.view("cairn_check_interval_seconds", view -> interval.toMillis() / MILLIS_PER_SECOND);
        gauges.view(
                "cairn_corrupt_alarm",
                view -> view.alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.CORRUPT) ? 1 : 0);
    }

    /** Adds the versions as labels, as etcd does: dashboards show which peers run what. */
    public static void registerVersions(MetricRegistry registry, String etcd, String cluster, String cairn) {
        Gauge<Object> one = () -> 1;
        registry.register(MetricName.of("etcd_server_version", "server_version", etcd), one);
        registry.register(MetricName.of("etcd_cluster_version", "cluster_version", cluster), one);
        registry.register(MetricName.of("cairn_version", "version", cairn), one);
    }

    private void addRaft() {
        gauge("etcd_server_has_leader", () -> peer.leaderId() != 0);
        status("etcd_server_is_leader", s -> s.getRole() == Role.LEADER ? 1 : 0);
        status("etcd_server_is_learner", s -> s.getRole() == Role.LISTENER ? 1 : 0);
        counter("etcd_server_proposals_committed_total", PeerStatusResponse::getCommit);
        counter("etcd_server_proposals_applied_total", PeerStatusResponse::getApplied);
        status("cairn_term", PeerStatusResponse::getTerm);
        status("cairn_lag_entries", PeerStatusResponse::getLag);
        status("cairn_tolerated_failures", PeerStatusResponse::getToleratedFailures);
        status("cairn_ready", s -> s.getReady() ? 1 : 0);
        gauge(MetricName.of("etcd_server_id", "server_id", Long.toHexString(peer.memberId())), () -> 1);
    }

    private void addStore(StoreSize size, long quotaBytes) {
        gauge("etcd_mvcc_db_total_size_in_bytes", size::bytes);
        gauge("etcd_mvcc_db_total_size_in_use_in_bytes", size::bytesInUse);
        gauge("etcd_server_quota_backend_bytes", () -> quotaBytes);
        view("etcd_debugging_mvcc_current_revision", View::revision);
        view("etcd_debugging_mvcc_compact_revision", View::compactedRevision);
    }

    /** Totals only: metrics need no login, and the number of logs has no bound. */
    private void addUserData() {
        view("cairn_logs", view -> view.usage().logs());
        view("cairn_logs_records", view -> view.usage().records());
        view("cairn_logs_record_bytes", view -> view.usage().recordBytes());
        view("cairn_machine_keys", view -> view.usage().machineKeys());
        view("cairn_machine_timers", view -> view.usage().timers());
        view("cairn_machine_bytes", view -> view.usage().machineBytes());
    }

    private void addLog() {
        status("cairn_snapshot_index", PeerStatusResponse::getSnapshotIndex);
        gauge("cairn_snapshot_age_seconds", () -> {
            long millis = peer.status().getSnapshotAgeMs();
            return millis < 0 ? -1 : millis / MILLIS_PER_SECOND;
        });
        status("cairn_raft_log_start_index", PeerStatusResponse::getRaftLogStartIndex);
        status("cairn_raft_log_last_index", PeerStatusResponse::getIndex);
        status("cairn_raft_log_bytes", PeerStatusResponse::getRaftLogBytes);
        status("cairn_raft_log_max_bytes", PeerStatusResponse::getRaftLogMaxBytes);
    }

    private void addDisk() {
        status("cairn_disk_free_bytes", s -> s.getDisk().getFreeBytes());
        status("cairn_disk_total_bytes", s -> s.getDisk().getTotalBytes());
        status("cairn_disk_reserve_bytes", s -> s.getDisk().getReserveBytes());
        // 0 ok, 1 low, 2 purging, 3 refusing, 4 full
        status(
                "cairn_disk_level",
                s -> DiskSpace.Level.valueOf(s.getDisk().getLevel().toUpperCase(Locale.ROOT))
                        .ordinal());
    }

    /** A backup that was never made is infinitely old, so that one alert covers both missing and overdue backups. */
    private void addBackups() {
        view(
                "cairn_backup_age_seconds",
                view -> age(BackupStatus.mostUrgent(view.backups()).ageMillis(System.currentTimeMillis())));
        view(
                "cairn_backup_interval_seconds",
                view -> BackupStatus.mostUrgent(view.backups()).intervalMillis() / MILLIS_PER_SECOND);
    }

    private static double age(long millis) {
        return millis < 0 ? Double.POSITIVE_INFINITY : millis / MILLIS_PER_SECOND;
    }

    private void status(String name, ToLongFunction<PeerStatusResponse> value) {
        gauge(name, () -> value.applyAsLong(peer.status()));
    }

    private void counter(String name, ToLongFunction<PeerStatusResponse> value) {
        registry.register(name, new ComputedCounter(() -> value.applyAsLong(peer.status())));
    }

    /** Adds a gauge that reads the local view. The gauge is omitted while the peer has no readable state. */
    private void view(String name, Function<View, Object> value) {
        gauge(name, () -> {
            try (View view = reads.local()) {
                return value.apply(view);
            } catch (UnavailableException e) {
                return "unknown";
            }
        });
    }

    private void gauge(String name, Gauge<Object> gauge) {
        registry.register(name, gauge);
    }
}
