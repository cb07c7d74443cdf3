package io.cairn.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.metrics.ConsensusMetrics;
import io.cairn.server.rpc.FakePeer;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.keys.Compact;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerMetricsTest {
    private final MetricRegistry registry = new MetricRegistry();
    private final FakePeer peer = new FakePeer();

    @Test
    void shouldShowTheStatusOfThePeer() {
        PeerGauges.register(registry, peer, peer, peer, 1000);
        String text = text();
        for (String line : List.of(
                "etcd_server_has_leader 1",
                "etcd_server_is_leader 1",
                "etcd_server_is_learner 0",
                "etcd_server_proposals_committed_total 100",
                "etcd_server_proposals_applied_total 99",
                "etcd_server_quota_backend_bytes 1000",
                "etcd_server_id{server_id=\"8000000000000001\"} 1",
                "etcd_mvcc_db_total_size_in_bytes 4096",
                "etcd_debugging_mvcc_current_revision 42",
                "etcd_debugging_mvcc_compact_revision -1",
                "cairn_term 7",
                "cairn_lag_entries 1",
                "cairn_tolerated_failures 1",
                "cairn_snapshot_index 80",
                "cairn_snapshot_age_seconds 1.5",
                "cairn_raft_log_start_index 81",
                "cairn_raft_log_last_index 101",
                "cairn_raft_log_bytes 1000",
                "cairn_raft_log_max_bytes 2000",
                "cairn_backup_age_seconds +Inf",
                "cairn_backup_interval_seconds 0",
                "cairn_ready 1")) {
            assertTrue(text.contains("\n" + line + "\n"), line);
        }
        assertTrue(text.contains("# TYPE etcd_server_proposals_committed_total counter\n"));
        assertEquals(0, peer.openViews.get());
    }

    @Test
    void shouldReportTheAgeOfTheLastBackup() {
        PeerGauges.register(registry, peer, peer, peer, 1000);
        // The clock has since been set back: the age is zero, not negative.
        peer.backups = new BackupStatus(0, System.currentTimeMillis() + 3_600_000, 90_500, false);
        assertTrue(text().contains("\ncairn_backup_age_seconds 0\n"));
        assertTrue(text().contains("\ncairn_backup_interval_seconds 90.5\n"));
    }

    @Test
    void shouldReportTheLastCompleteCheck() {
        PeerGauges.registerChecks(registry, peer, peer, Duration.ofDays(1));
        assertTrue(text().contains("\ncairn_check_age_seconds +Inf\n"));
        peer.checks = new CheckStatus(9, 0, List.of(), 1, System.currentTimeMillis() + 3_600_000);
        assertTrue(text().contains("\ncairn_check_age_seconds 0\n"));
        assertTrue(text().contains("\ncairn_check_interval_seconds 86400\n"));
    }

    @Test
    void shouldReportADispute() {
        PeerGauges.registerChecks(registry, peer, peer, Duration.ofDays(1));
        assertTrue(text().contains("cairn_corrupt_alarm 0\n"));
        peer.alarms = List.of(CheckStatus.DISPUTE);
        assertTrue(text().contains("cairn_corrupt_alarm 1\n"));
    }

    @Test
    void shouldLeaveOutTheRevisionWhileThereIsNoState() {
        PeerGauges.register(registry, peer, peer, peer, 1000);
        peer.localFails = UnavailableException.Reason.NOT_READY;
        peer.leader = 0;
        assertFalse(text().contains("current_revision"));
        assertTrue(text().contains("etcd_server_has_leader 0\n"));
    }

    @Test
    void shouldCountProposalsThatWait() {
        MeteredProposals proposals = new MeteredProposals(peer, registry);
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        peer.onPropose = command -> outcome;
        Command command = new Compact(1);
        proposals.propose(command);
        assertEquals(1, registry.counter("etcd_server_proposals_pending").getCount());
        outcome.complete(new Outcome.Compacted(1));
        assertEquals(0, registry.counter("etcd_server_proposals_pending").getCount());
        assertEquals(0, registry.counter("etcd_server_proposals_failed_total").getCount());
    }

    @Test
    void shouldCountProposalsThatFail() {
        MeteredProposals proposals = new MeteredProposals(peer, registry);
        Command command = new Compact(1);
        peer.failWith(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        proposals.propose(command);
        assertEquals(0, registry.counter("etcd_server_proposals_pending").getCount());
        assertEquals(1, registry.counter("etcd_server_proposals_failed_total").getCount());
    }

    @Test
    void shouldCountLeasesAndNotWhatWasRejected() {
        KvCounts counts = new KvCounts(registry);
        counts.add(new Outcome.Granted(2, new Lease(5, 60, 1)));
        counts.add(new Outcome.Granted(2, new Lease(6, 60, 1)));
        counts.add(new Outcome.Revoked(3, 5));
        counts.add(new Outcome.Rejected(3, Outcome.Reason.LEASE_NOT_FOUND));
        assertEquals(2, registry.counter("etcd_debugging_lease_granted_total").getCount());
        assertEquals(1, registry.counter("etcd_debugging_lease_revoked_total").getCount());
    }

    @Test
    void shouldCountWhatTransactionsDid() {
        KvCounts counts = new KvCounts(registry);
        Outcome put = new Outcome.Put(2, null);
        Outcome range = new Outcome.Range(2, List.of(), false, 0);
        counts.add(new BatchResult.Executed(List.of(put)));
        counts.add(new Outcome.Txn(2, true, List.of(put, range, new Outcome.Txn(2, false, List.of(range)))));
        counts.add(new Outcome.Deleted(2, 0, List.of()));
        counts.add(new Outcome.Rejected(2, Outcome.Reason.COMPACTED));
        assertEquals(2, registry.counter("etcd_mvcc_put_total").getCount());
        assertEquals(2, registry.counter("etcd_mvcc_range_total").getCount());
        assertEquals(2, registry.counter("etcd_mvcc_txn_total").getCount());
        assertEquals(1, registry.counter("etcd_mvcc_delete_total").getCount());
    }

    @Test
    void shouldReportTheCountsAndLatenciesOfTheLog() {
        ConsensusMetrics meters = new ConsensusMetrics(registry);
        meters.leaderChanged();
        meters.applied(500_000);
        meters.gap(10_000_000, true);
        meters.gap(10_000_001, false);
        String text = text();
        for (String line : List.of(
                "etcd_server_leader_changes_seen_total 1",
                "etcd_disk_backend_commit_duration_seconds_bucket{le=\"0.001\"} 1",
                "cairn_apply_gap_seconds_bucket{snapshot=\"true\",le=\"0.01\"} 1",
                "cairn_apply_gap_seconds_bucket{snapshot=\"false\",le=\"0.01\"} 0",
                "cairn_apply_gap_seconds_bucket{snapshot=\"false\",le=\"0.025\"} 1")) {
            assertTrue(text.contains("\n" + line + "\n"), line);
        }
    }

    @Test
    void shouldReportTheVersions() {
        PeerGauges.registerVersions(registry, "3.7.4", "3.7.0", "0.1.0");
        String text = text();
        for (String line : List.of(
                "etcd_server_version{server_version=\"3.7.4\"} 1",
                "etcd_cluster_version{cluster_version=\"3.7.0\"} 1",
                "cairn_version{version=\"0.1.0\"} 1")) {
            assertTrue(text.contains("\n" + line + "\n"), line);
        }
    }

    @Test
    void shouldShowProcessAndJvm() {
        ProcessGauges.register(registry);
        String text = text();
        assertTrue(text.matches("(?s).*\nprocess_resident_memory_bytes [1-9]\\d{6,}\n.*"), text);
        assertTrue(text.matches("(?s).*\njvm_memory_used_bytes\\{area=\"heap\"} [1-9]\\d*\n.*"), text);
        assertTrue(text.matches("(?s).*\njvm_threads_current [1-9]\\d*\n.*"), text);
        assertTrue(text.contains("\n# TYPE process_cpu_seconds_total counter\nprocess_cpu_seconds_total "), text);
        assertTrue(text.contains("\njvm_gc_collection_seconds_sum{gc="), text);
        assertTrue(text.matches("(?s).*\nprocess_open_fds [1-9]\\d*\n.*"), text);
    }

    private String text() {
        return PrometheusText.of(List.of(registry));
    }
}
