package io.cairn.server.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.api.admin.CreateSnapshotResponse;
import io.cairn.api.admin.ExplainRaftLogRequest;
import io.cairn.api.admin.ExplainRaftLogResponse;
import io.cairn.api.admin.GapCount;
import io.cairn.api.admin.ListSnapshotsRequest;
import io.cairn.api.admin.ListStandingsRequest;
import io.cairn.api.admin.ListStandingsResponse;
import io.cairn.api.admin.NoteBackupRequest;
import io.cairn.api.admin.PeerStatusRequest;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.PlanMemberChangeRequest;
import io.cairn.api.admin.PlanMemberChangeResponse;
import io.cairn.api.admin.ReadEntriesRequest;
import io.cairn.api.admin.ReplaceMemberRequest;
import io.cairn.api.admin.ReplaceMemberResponse;
import io.cairn.api.admin.Role;
import io.cairn.api.admin.Snapshot;
import io.cairn.api.admin.Transfer;
import io.cairn.common.Version;
import io.cairn.consensus.ApplyGaps;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.TooStaleException;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.rpc.FakePeer;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.cluster.RecordBackup;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Outcome;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AdminServiceIT {
    private final TestServer server = new TestServer();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldNotReadTheStoreForTheStatusWhileTheDiskIsStalled() {
        server.peer.diskStalled = true;
        PeerStatusResponse status = server.admin().status(PeerStatusRequest.getDefaultInstance());
        assertEquals(101, status.getIndex());
        assertEquals(0, status.getRevision());
        assertEquals(0, status.getDbBytes());
    }

    @Test
    void shouldReportTheStatus() {
        PeerStatusResponse status = server.admin().status(PeerStatusRequest.getDefaultInstance());
        assertEquals("n1", status.getName());
        assertEquals(FakePeer.MEMBER, status.getId());
        assertEquals(Role.LEADER, status.getRole());
        assertEquals(101, status.getIndex());
        assertEquals(100, status.getCommit());
        assertEquals(99, status.getApplied());
        assertEquals(1, status.getLag());
        assertEquals(FakePeer.REVISION, status.getRevision());
        assertEquals(-1, status.getCompactRevision());
        assertEquals(80, status.getSnapshotIndex());
        assertEquals(1500, status.getSnapshotAgeMs());
        assertEquals(81, status.getRaftLogStartIndex());
        assertEquals(1000, status.getRaftLogBytes());
        assertEquals(2000, status.getRaftLogMaxBytes());
        assertEquals(1, status.getToleratedFailures());
        assertTrue(status.getReady());
        assertEquals(Version.current(), status.getCairnVersion());
        assertEquals("3.7.4", status.getEtcdVersion());
        assertEquals(4096, status.getDbBytes());
        Transfer transfer = status.getTransfers(0);
        assertTrue(transfer.getSending());
        assertEquals(2, transfer.getPeerId());
        assertEquals("n2", transfer.getPeerName());
        assertEquals(80, transfer.getIndex());
        assertEquals(370, transfer.getBytes());
        assertEquals(1000, transfer.getTotalBytes());
        assertEquals(100, transfer.getReusedBytes());
        assertEquals(70, transfer.getBytesPerSecond());
        assertEquals(9000, transfer.getEtaMs());
    }

    @Test
    void shouldReportTheAgeOfTheLastBackup() {
        NoteBackupRequest request = NoteBackupRequest.newBuilder()
                .setGoodMs(System.currentTimeMillis() - 5000)
                .setIntervalMs(60_000)
                .build();
        server.peer.respondWith(new Outcome.Published(FakePeer.REVISION));
        server.admin().noteBackup(request);
        RecordBackup proposed = assertInstanceOf(RecordBackup.class, server.peer.proposed.poll());
        assertEquals(new BackupStatus(0, request.getGoodMs(), 60_000, false), proposed.status());
        assertEquals(-1, status().getBackupAgeMs(), "none that this peer has heard of");
        server.peer.backups = proposed.status();
        assertEquals(60_000, status().getBackupIntervalMs());
        assertTrue(status().getBackupAgeMs() >= 5000, "age " + status().getBackupAgeMs());
    }

    @Test
    void shouldReportTheAgeOfTheArchiveAndReadNoEntriesWithoutAMajority() {
        server.peer.backups = new BackupStatus(7, 0, 1000, true);
        ReadEntriesRequest request = ReadEntriesRequest.newBuilder()
                .setClusterId(server.peer.clusterId())
                .setSchedule(7)
                .setArchivedAgeMs(5000)
                .build();
        server.admin().readEntries(request.toBuilder().setClusterId(1).build());
        assertEquals(-1, status().getBackupArchiveAgeMs(), "that was about another cluster");
        server.admin().readEntries(request);
        assertTrue(status().getBackupArchiveAgeMs() >= 5000, "age " + status().getBackupArchiveAgeMs());
        server.peer.barrier = CompletableFuture.failedFuture(new TooStaleException(null, Duration.ZERO));
        assertThrows(StatusRuntimeException.class, () -> server.admin().readEntries(request));
    }

    private PeerStatusResponse status() {
        return server.admin().status(PeerStatusRequest.getDefaultInstance());
    }

    @Test
    void shouldReplaceAMemberOrReturnTheReason() {
        ReplaceMemberRequest request =
                ReplaceMemberRequest.newBuilder().setId(-3).setBy(4).build();
        assertEquals(ReplaceMemberResponse.getDefaultInstance(), server.admin().replaceMember(request));
        assertEquals(new MemberChange.Replace(-3, 4), server.peer.changes.poll());
        server.peer.assertNoViewLeft();
        server.peer.changeFails = new MemberChangeException(MemberChangeException.Reason.NOT_IN_SYNC);
        StatusRuntimeException rejected =
                assertThrows(StatusRuntimeException.class, () -> server.admin().replaceMember(request));
        assertEquals(
                "etcdserver: can only promote a learner member which is in sync with leader",
                rejected.getStatus().getDescription());
    }

    @Test
    void shouldPlanAMemberChangeWithoutMakingIt() {
        server.peer.changeFails = new MemberChangeException(MemberChangeException.Reason.UNHEALTHY, "n3 is down");
        PlanMemberChangeResponse plan = server.admin()
                .planMemberChange(
                        PlanMemberChangeRequest.newBuilder().setRemove(-3).build());
        assertEquals(List.of(new MemberChange.Remove(-3)), List.copyOf(server.peer.planned));
        assertEquals(List.of(), List.copyOf(server.peer.changes));
        assertEquals("etcdserver: unhealthy cluster", plan.getError());
        assertEquals("n3 is down", plan.getDetail());
        assertEquals(2, plan.getQuorums(0).getInSync());
    }

    @Test
    void shouldNotPlanAMemberWithAnInvalidUrl() {
        PlanMemberChangeRequest.Builder request = PlanMemberChangeRequest.newBuilder();
        request.getAddBuilder().addPeerUrls("no-url");
        StatusRuntimeException rejected =
                assertThrows(StatusRuntimeException.class, () -> server.admin().planMemberChange(request.build()));
        assertEquals(
                "etcdserver: given member URLs are invalid",
                rejected.getStatus().getDescription());
    }

    @Test
    void shouldListFollowerProgress() {
        server.peer.standings =
                List.of(new MemberProgress(-1, true, true, 100), new MemberProgress(2, false, false, 7));
        ListStandingsResponse list = server.admin().listStandings(ListStandingsRequest.getDefaultInstance());
        assertEquals(100, list.getCommit());
        assertEquals(-1, list.getStandings(0).getId());
        assertTrue(list.getStandings(0).getVoter() && list.getStandings(0).getAnswers());
        assertFalse(list.getStandings(1).getVoter() || list.getStandings(1).getAnswers());
        assertEquals(7, list.getStandings(1).getCommit());
    }

    @Test
    void shouldReportTheStatusWithoutAState() {
        server.peer.localFails = UnavailableException.Reason.NOT_READY;
        server.peer.notReady = "fetching a snapshot";
        PeerStatusResponse status = server.admin().status(PeerStatusRequest.getDefaultInstance());
        assertEquals(0, status.getRevision());
        assertFalse(status.getReady());
        assertEquals("fetching a snapshot", status.getReason());
    }

    @Test
    void shouldCreateASnapshot() {
        SnapshotControl.RaftLogExtent before = new SnapshotControl.RaftLogExtent(1, 100, 900);
        SnapshotControl.RaftLogExtent after = new SnapshotControl.RaftLogExtent(81, 100, 200);
        SnapshotControl.SnapshotMetadata taken = new SnapshotControl.SnapshotMetadata(new EntryId(7, 99), 42, 777, 5);
        ApplyGaps gaps = new ApplyGaps(List.of(3L, 2L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 1L), 2_000_012);
        server.peer.created = CompletableFuture.completedFuture(
                new SnapshotControl.SnapshotResult(taken, 1234, gaps, before, after, ""));
        CreateSnapshotResponse response = server.admin().createSnapshot(CreateSnapshotRequest.getDefaultInstance());
        assertEquals(
                Snapshot.newBuilder()
                        .setTerm(7)
                        .setIndex(99)
                        .setRevision(42)
                        .setBytes(777)
                        .setCreatedMs(5)
                        .build(),
                response.getSnapshot());
        assertEquals(1234, response.getTookMicros());
        assertEquals(2_000_012, response.getMaxApplyDelayMicros());
        assertEquals(12, response.getApplyGapsCount());
        assertEquals(GapCount.newBuilder().setUpToMicros(250).setCount(2).build(), response.getApplyGaps(1));
        assertEquals(GapCount.newBuilder().setCount(1).build(), response.getApplyGaps(11), "beyond all bounds");
        assertEquals(900, response.getRaftLogBefore().getBytes());
        assertEquals(81, response.getRaftLogAfter().getFirstIndex());
    }

    @Test
    void shouldReturnTheReasonWhenASnapshotFails() {
        server.peer.created =
                CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.STOPPED));
        StatusRuntimeException error = assertThrows(
                StatusRuntimeException.class,
                () -> server.admin().createSnapshot(CreateSnapshotRequest.getDefaultInstance()));
        assertEquals("there is no connection available", error.getStatus().getDescription());
        server.peer.created = CompletableFuture.failedFuture(new TimeoutException());
        StatusRuntimeException late = assertThrows(
                StatusRuntimeException.class,
                () -> server.admin().createSnapshot(CreateSnapshotRequest.getDefaultInstance()));
        assertEquals("etcdserver: request timed out", late.getStatus().getDescription());
    }

    @Test
    void shouldListSnapshotsAndExplainTheLog() {
        Snapshot snapshot = server.admin()
                .listSnapshots(ListSnapshotsRequest.getDefaultInstance())
                .getSnapshots(0);
        assertEquals(80, snapshot.getIndex());
        assertEquals(3, snapshot.getTerm());
        ExplainRaftLogResponse raftLog = server.admin().explainRaftLog(ExplainRaftLogRequest.getDefaultInstance());
        assertEquals(2000, raftLog.getMaxBytes());
        assertEquals("open", raftLog.getParts(0).getHeldBy());
        assertEquals("being written", raftLog.getParts(0).getWhy());
        assertEquals(81, raftLog.getParts(0).getExtent().getFirstIndex());
    }
}
