package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.cairn.api.admin.ClusterOverview;
import io.cairn.api.admin.MemberOverview;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmRequest.AlarmAction;
import io.cairn.api.etcd.AlarmType;
import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MemberListRequest;
import io.cairn.api.etcd.SnapshotRequest;
import io.cairn.api.etcd.SnapshotResponse;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.StatusResponse;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.server.rpc.WatchClient;
import io.cairn.store.model.ClusterVersion;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The status that peers report in each role, and when there is no leader. */
@Tag("slow")
class StatusIT {
    private static final long QUOTA = 8L << 30;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static StatusResponse status(PeerProcess peer) {
        return peer.client().maintenance().status(StatusRequest.getDefaultInstance());
    }

    /** The metrics queried by the alert rules and dashboard that ship with etcd 3.7 (contrib/mixin). */
    private static final List<String> ETCD_MIXIN_METRICS = List.of(
            "etcd_disk_backend_commit_duration_seconds_bucket{",
            "etcd_disk_wal_fsync_duration_seconds_bucket{",
            "etcd_mvcc_db_total_size_in_bytes ",
            "etcd_mvcc_db_total_size_in_use_in_bytes ",
            "etcd_network_client_grpc_received_bytes_total ",
            "etcd_network_client_grpc_sent_bytes_total ",
            "etcd_network_peer_received_bytes_total{",
            "etcd_network_peer_round_trip_time_seconds_bucket{",
            "etcd_network_peer_sent_bytes_total{",
            "etcd_network_peer_sent_failures_total{",
            "etcd_server_has_leader 1",
            "etcd_server_leader_changes_seen_total ",
            "etcd_server_proposals_failed_total ",
            "etcd_server_quota_backend_bytes ",
            "grpc_server_handled_total{",
            "grpc_server_handling_seconds_bucket{",
            "grpc_server_started_total{",
            "process_resident_memory_bytes ");

    /** Returns the overview that the peer's status page, at the path {@code /}, shows. */
    private static ClusterOverview overview(PeerProcess peer) {
        ClusterOverview.Builder overview = ClusterOverview.newBuilder();
        try {
            JsonFormat.parser().merge(peer.page("/cluster"), overview);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
        return overview.build();
    }

    private static Set<String> answering(ClusterOverview overview) {
        return overview.getMembersList().stream()
                .filter(MemberOverview::hasOverview)
                .map(MemberOverview::getName)
                .collect(Collectors.toSet());
    }

    private static String error(Executable call) {
        Status status = assertThrows(StatusRuntimeException.class, call).getStatus();
        return status.getCode() + " " + status.getDescription();
    }

    /**
     * A JVM exits when its last non-daemon thread ends. Without a permanent non-daemon thread, a peer would exit after
     * an idle minute.
     */
    @Test
    void shouldKeepRunningWhenIdle() throws IOException {
        PeerProcess alone = clusters.of(1, directory).start().peer(1);
        assertTrue(alone.threads().contains("\n\"main\" "), "nothing keeps it alive");
    }

    @Test
    void shouldReportEveryFieldOnALeaderAFollowerAndALearner() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        assertEquals(
                ClusterVersion.latest(), leader.status().getActiveVersions().getCluster());
        PeerProcess follower = cluster.others(leader).get(0);
        PeerProcess learner = cluster.joiner(directory);
        leader.client()
                .cluster()
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs(learner.peerUrl())
                        .setIsLearner(true)
                        .build());
        learner.start();
        learner.awaitReady();
        for (int i = 0; i < 100; i++) {
            follower.client().put("k" + i, "v");
        }
        long revision = leader.client().revision();
        for (PeerProcess peer : List.of(leader, follower, learner)) {
            Await.until(
                    peer.name() + " has it all", () -> status(peer).getHeader().getRevision() == revision);
            Await.passes(() -> assertAllFields(
                    status(peer), peer, cluster.awaitLeader().status().getId(), peer == learner));
        }
        for (PeerProcess peer : List.of(leader, follower)) {
            Await.passes(() -> assertTrue(peer.page("/metrics").contains("\netcd_mvcc_put_total 100\n")));
        }
        for (String name : ETCD_MIXIN_METRICS) {
            Await.passes(() -> assertTrue(leader.page("/metrics").contains("\n" + name), name));
        }
        assertEquals(
                status(leader).getHeader().getClusterId(),
                status(learner).getHeader().getClusterId());
        Set<String> all = cluster.peers().stream().map(PeerProcess::name).collect(Collectors.toSet());
        Await.passes(() -> assertEquals(all, answering(overview(follower))));
        leader.client()
                .maintenance()
                .alarm(AlarmRequest.newBuilder()
                        .setAction(AlarmAction.ACTIVATE)
                        .setMemberID(55)
                        .setAlarm(AlarmType.CORRUPT)
                        .build());
        for (PeerProcess peer : List.of(leader, follower, learner)) {
            Await.until(
                    peer.name() + " reports the alarm",
                    () -> status(peer).getErrorsList().equals(List.of("memberID:55 alarm:CORRUPT")));
        }
        assertServesAsALearner(learner);
    }

    private static void assertAllFields(StatusResponse status, PeerProcess peer, long leader, boolean learner) {
        String what = peer.name() + " says " + status;
        assertEquals(peer.status().getId(), status.getHeader().getMemberId(), what);
        assertTrue(status.getHeader().getClusterId() != 0, what);
        assertEquals(leader, status.getLeader(), what);
        assertEquals("3.7.4", status.getVersion());
        assertEquals("3.7.0", status.getStorageVersion());
        assertTrue(status.getRaftTerm() > 0, what);
        assertEquals(status.getHeader().getRaftTerm(), status.getRaftTerm(), what);
        assertTrue(status.getRaftAppliedIndex() > 0, what);
        assertTrue(status.getRaftIndex() >= status.getRaftAppliedIndex(), what);
        assertTrue(status.getDbSizeInUse() > 0, what);
        assertTrue(status.getDbSize() >= status.getDbSizeInUse(), what);
        assertEquals(QUOTA, status.getDbSizeQuota(), what);
        assertTrue(status.hasDowngradeInfo() && !status.getDowngradeInfo().getEnabled(), what);
        assertEquals(learner, status.getIsLearner(), what);
        assertEquals(List.of(), status.getErrorsList(), what);
    }

    private static void assertServesAsALearner(PeerProcess learner) {
        EtcdClient client = learner.client();
        String refused = "FAILED_PRECONDITION etcdserver: rpc not supported for learner";
        assertEquals(1, client.kv().range(EtcdClient.range("k1", true)).getCount());
        assertEquals(refused, error(() -> client.kv().range(EtcdClient.range("k1", false))));
        assertEquals(refused, error(() -> client.cluster().memberList(MemberListRequest.getDefaultInstance())));
        assertEquals(refused, error(() -> client.maintenance().alarm(AlarmRequest.getDefaultInstance())));
        Iterator<SnapshotResponse> backup = client.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
        long bytes = 0;
        while (backup.hasNext()) {
            bytes += backup.next().getBlob().size();
        }
        assertEquals(32, bytes % 512, "a learner takes backups");
    }

    @Test
    void shouldServeLocalStateWithoutALeader() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess last = cluster.others(cluster.awaitLeader()).get(0);
        EtcdClient client = last.client();
        client.put("k", "v");
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        Channel bound =
                ClientInterceptors.intercept(client.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));
        try (WatchClient watch = WatchClient.of(bound).create(create);
                WatchClient patient = WatchClient.of(client.channel()).create(create)) {
            Await.until("both watch", () -> !watch.responses.isEmpty() && !patient.responses.isEmpty());
            cluster.others(last).forEach(PeerProcess::kill);
            Await.until("there is no leader", () -> status(last).getLeader() == 0);
            assertEquals(List.of("etcdserver: no leader"), status(last).getErrorsList());
            Await.passes(() -> assertEquals(Set.of(last.name()), answering(overview(last))));
            Await.until("the watch that requires a leader ends", watch.end::isDone);
            assertEquals(Status.Code.UNAVAILABLE, watch.end.join().getCode());
            assertEquals("etcdserver: no leader", watch.end.join().getDescription());
            assertFalse(patient.end.isDone(), "the other one waits");
        }
        assertEquals(1, client.kv().range(EtcdClient.range("k", true)).getCount());
        assertEquals(
                3,
                client.cluster()
                        .memberList(MemberListRequest.getDefaultInstance())
                        .getMembersCount());
        String none = error(() -> client.cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build()));
        assertTrue(none.startsWith("UNAVAILABLE etcdserver: "), none);
    }
}
