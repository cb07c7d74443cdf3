package io.cairn.server.admin;

import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.BeginCheckRequest;
import io.cairn.api.admin.BeginCheckResponse;
import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.api.admin.CreateSnapshotResponse;
import io.cairn.api.admin.DescribeCheckRequest;
import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.api.admin.DescribeOverdueRequest;
import io.cairn.api.admin.DescribeOverdueResponse;
import io.cairn.api.admin.ExplainRaftLogRequest;
import io.cairn.api.admin.ExplainRaftLogResponse;
import io.cairn.api.admin.FinalizeUpgradeRequest;
import io.cairn.api.admin.FinalizeUpgradeResponse;
import io.cairn.api.admin.IdempotencyKeysRequest;
import io.cairn.api.admin.IdempotencyKeysResponse;
import io.cairn.api.admin.ListSnapshotsRequest;
import io.cairn.api.admin.ListSnapshotsResponse;
import io.cairn.api.admin.ListStandingsRequest;
import io.cairn.api.admin.ListStandingsResponse;
import io.cairn.api.admin.NoteBackupRequest;
import io.cairn.api.admin.NoteBackupResponse;
import io.cairn.api.admin.PeerStatusRequest;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.PlanMemberChangeRequest;
import io.cairn.api.admin.PlanMemberChangeResponse;
import io.cairn.api.admin.ProbePeersRequest;
import io.cairn.api.admin.ProbePeersResponse;
import io.cairn.api.admin.PurgeRequest;
import io.cairn.api.admin.PurgeResponse;
import io.cairn.api.admin.ReadEntriesRequest;
import io.cairn.api.admin.ReadEntriesResponse;
import io.cairn.api.admin.ReleaseOverdueRequest;
import io.cairn.api.admin.ReleaseOverdueResponse;
import io.cairn.api.admin.ReplaceMemberRequest;
import io.cairn.api.admin.ReplaceMemberResponse;
import io.cairn.api.admin.SaveBackupRequest;
import io.cairn.api.admin.SaveBackupResponse;
import io.cairn.api.admin.SetMaintenanceRequest;
import io.cairn.api.admin.SetMaintenanceResponse;
import io.cairn.api.admin.SetSpareRequest;
import io.cairn.api.admin.SetSpareResponse;
import io.cairn.api.error.ApiError;
import io.cairn.common.GoDuration;
import io.cairn.consensus.MemberControl;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.Requester;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.UpgradeControl;
import io.cairn.protocol.ArchiveReport;
import io.cairn.server.etcd.snapshotfile.BackupSource;
import io.cairn.server.integrity.CheckControl;
import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.BackupRole;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Failures;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Streaming;
import io.cairn.store.View;
import io.cairn.store.cluster.MemberCommand;
import io.cairn.store.cluster.RecordBackup;
import io.cairn.store.cluster.SetMaintenance;
import io.cairn.store.cluster.SetSpare;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.Tenant;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.sessions.RetainIdempotencyKeys;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Implements cairn.v1.Admin, the service for this peer's status, snapshots and Raft log, and for cluster
 * administration.
 */
public final class AdminService extends AdminGrpc.AdminImplBase implements Streaming {
    /**
     * The deadline for taking a snapshot. A snapshot normally takes milliseconds, plus the time to sync and checksum
     * new files.
     */
    private static final long SNAPSHOT_DEADLINE_SECONDS = 120;

    private final ServiceContext context;
    private final PeerInfo peer;
    private final SnapshotControl snapshots;
    private final DiskPurge purge;

    private final MemberControl members;
    private final UpgradeControl upgrades;
    private final Supplier<CompletableFuture<ProbePeersResponse>> probes;
    private final UpgradeWarnings warnings;
    private final CheckControl checks;
    private final OverdueCalls overdue;
    private final StatusReport status;
    private final Replies replies;

    /**
     * Limits users without the root role to one dry run at a time, because dry runs occupy the leader's short queue of
     * membership changes.
     */
    private final Semaphore usersPlan = new Semaphore(1);

    private final BackupSender backups;
    private final EntrySender entries;
    private final ArchiveProgress archives;

    public AdminService(
            ServiceContext context,
            SnapshotControl snapshots,
            DiskPurge purge,
            BackupSource backups,
            EntrySender entries,
            ArchiveProgress archives,
            MemberControl members,
            UpgradeControl upgrades,
            Supplier<CompletableFuture<ProbePeersResponse>> probes,
            UpgradeWarnings warnings,
            CheckControl checks,
            StatusReport status) {

        this.context = context;
        this.peer = context.peer();
        this.snapshots = snapshots;
        this.purge = purge;
        this.entries = entries;
        this.archives = archives;

        this.members = members;
        this.upgrades = upgrades;
        this.probes = probes;
        this.warnings = warnings;
        this.checks = checks;
        this.status = status;
        this.overdue = new OverdueCalls(context);
        this.replies = context.replies();
        this.backups = new BackupSender(backups, () -> peer.status().getName(), replies);
    }

    /** Responds with this peer's status. The revisions are 0 if the peer has no state to read yet. */
    @Override
    public void status(PeerStatusRequest request, StreamObserver<PeerStatusResponse> call) {
        if (peer.isDiskStalled()) {
            // Respond on this thread, without reading the store, because every worker may be blocked on the disk.
            call.onNext(status.withoutStore());
            call.onCompleted();
        } else {
            replies.respond(call, status::get);
        }
    }

    @Override
    public void createSnapshot(CreateSnapshotRequest request, StreamObserver<CreateSnapshotResponse> call) {
        replies.later(truncate(), call, AdminMessages::created);
    }

    @Override
    public void purge(PurgeRequest request, StreamObserver<PurgeResponse> call) {
        Audit audit = Audit.ofCall();
        replies.later(purge.run(this::truncate), call, response -> {
            audit.changed("the disk was purged");
            return response;
        });
    }

    private CompletableFuture<SnapshotControl.SnapshotResult> truncate() {
        return snapshots
                .truncate(this::neededByArchive)
                .orTimeout(SNAPSHOT_DEADLINE_SECONDS, TimeUnit.SECONDS)
                .exceptionallyCompose(AdminService::notTruncated);
    }

    private Optional<String> neededByArchive(long index) {
        try (View view = context.reads().local()) {
            return archives.neededUpTo(index, view.backups());
        }
    }

    private static <T> CompletableFuture<T> notTruncated(Throwable failure) {
        if (Failures.unwrapped(failure) instanceof IOException disk) {
            return CompletableFuture.failedFuture(Status.FAILED_PRECONDITION
                    .withDescription("cairn: cannot take a snapshot: " + disk)
                    .asRuntimeException());
        }
        return CompletableFuture.failedFuture(
                Failures.unwrapped(failure) instanceof SnapshotControl.RaftLogKeptException kept
                        ? Status.FAILED_PRECONDITION
                                .withDescription("cairn: took a snapshot, but did not truncate the Raft log: "
                                        + kept.getMessage())
                                .asRuntimeException()
                        : failure);
    }

    @Override
    public void listSnapshots(ListSnapshotsRequest request, StreamObserver<ListSnapshotsResponse> call) {
        replies.respond(call, () -> AdminMessages.list(snapshots.list()));
    }

    @Override
    public void explainRaftLog(ExplainRaftLogRequest request, StreamObserver<ExplainRaftLogResponse> call) {
        replies.respond(
                call,
                () -> AdminMessages.raftLog(
                        snapshots.explainRaftLog(), peer.status().getRaftLogMaxBytes()));
    }

    @Override
    public void replaceMember(ReplaceMemberRequest request, StreamObserver<ReplaceMemberResponse> call) {
        MemberChange.Replace replace = new MemberChange.Replace(request.getId(), request.getBy());
        replies.later(members.change(replace), call, cluster -> ReplaceMemberResponse.getDefaultInstance());
    }

    @Override
    public void setSpare(SetSpareRequest request, StreamObserver<SetSpareResponse> call) {
        mark(
                new SetSpare(request.getId(), Math.max(0, request.getAfterMs())),
                call,
                SetSpareResponse.getDefaultInstance());
    }

    @Override
    public void setMaintenance(SetMaintenanceRequest request, StreamObserver<SetMaintenanceResponse> call) {
        mark(
                new SetMaintenance(request.getId(), request.getActive()),
                call,
                SetMaintenanceResponse.getDefaultInstance());
    }

    private <R> void mark(MemberCommand command, StreamObserver<R> call, R response) {
        Audit audit = Audit.ofCall();
        replies.write(context.proposals().propose(command, Caller.ofCall().requester()), call, outcome -> {
            audit.changed(command);
            return response;
        });
    }

    @Override
    public void planMemberChange(PlanMemberChangeRequest request, StreamObserver<PlanMemberChangeResponse> call) {
        int permits = Caller.ofCall().tenant().equals(Tenant.ADMIN) ? 0 : 1;
        if (!usersPlan.tryAcquire(permits)) {
            call.onError(ApiError.TOO_MANY_REQUESTS.exception());
            return;
        }
        replies.later(
                CompletableFuture.completedFuture(request)
                        .thenApply(MemberPlans::change)
                        .thenCompose(members::plan)
                        .whenComplete((plan, failure) -> usersPlan.release(permits)),
                call,
                MemberPlans::response);
    }

    @Override
    public void listStandings(ListStandingsRequest request, StreamObserver<ListStandingsResponse> call) {
        replies.respond(
                call,
                () -> AdminMessages.standings(members.progress(), peer.status().getCommit()));
    }

    @Override
    public void probePeers(ProbePeersRequest request, StreamObserver<ProbePeersResponse> call) {
        replies.later(probes.get(), call, found -> found);
    }

    @Override
    public void beginCheck(BeginCheckRequest request, StreamObserver<BeginCheckResponse> call) {
        Audit audit = Audit.ofCall();
        replies.later(checks.begin(Caller.ofCall().requester()), call, index -> {
            audit.changed("a full check was started");
            return BeginCheckResponse.newBuilder().setIndex(index).build();
        });
    }

    @Override
    public void describeCheck(DescribeCheckRequest request, StreamObserver<DescribeCheckResponse> call) {
        replies.later(checks.describe(), call, found -> found);
    }

    @Override
    public void saveBackup(SaveBackupRequest request, StreamObserver<SaveBackupResponse> call) {
        CompletableFuture<Void> current = request.getStale()
                ? CompletableFuture.completedFuture(null)
                : context.reads().linearizable().thenAccept(View::close);
        backups.send(request, current, call);
    }

    @Override
    public void readEntries(ReadEntriesRequest request, StreamObserver<ReadEntriesResponse> call) {
        Caller caller = Caller.ofCall();
        replies.respond(context.reads().linearizable(), replies.reader(), call, view -> {
            ApiError denial = BackupRole.denial(caller, view);
            if (denial != null) {
                throw denial.exception();
            }
            if (request.getSchedule() != 0 && request.getClusterId() == peer.clusterId()) {
                report(request);
            }
            return entries.read(request, view);
        });
    }

    private void report(ReadEntriesRequest request) {
        long stored = request.hasArchivedIndex() ? request.getArchivedIndex() : request.getFirstIndex() - 1;
        snapshots.retainForArchive(request.getSchedule(), stored);
        ArchiveReport.Builder report =
                ArchiveReport.newBuilder().setSchedule(request.getSchedule()).setIndex(stored);
        if (request.hasArchivedAgeMs() && request.getArchivedAgeMs() >= 0) {
            report.setAgeMs(request.getArchivedAgeMs());
        }
        archives.report(report.build());
    }

    @Override
    public void noteBackup(NoteBackupRequest request, StreamObserver<NoteBackupResponse> call) {
        Requester requester = Caller.ofCall().requester();
        replies.write(
                replies.query(context.reads().linearizable(), view -> {
                            warnings.reported(request, view.backups());
                            return BackupSchedules.report(request, view);
                        })
                        .thenCompose(report -> context.proposals().propose(new RecordBackup(report), requester)),
                call,
                outcome -> NoteBackupResponse.getDefaultInstance());
    }

    @Override
    public void describeOverdue(DescribeOverdueRequest request, StreamObserver<DescribeOverdueResponse> call) {
        overdue.describe(call);
    }

    @Override
    public void releaseOverdue(ReleaseOverdueRequest request, StreamObserver<ReleaseOverdueResponse> call) {
        overdue.release(request, call);
    }

    @Override
    public void idempotencyKeys(IdempotencyKeysRequest request, StreamObserver<IdempotencyKeysResponse> call) {
        long millis = request.getRetentionMs();
        CompletableFuture<?> set = CompletableFuture.completedFuture(null);
        if (request.hasRetentionMs()) {
            if (millis < TimeUnit.SECONDS.toMillis(1) || millis > IdempotencyKeys.RETENTION.toMillis()) {
                replies.fail(
                        call,
                        Status.INVALID_ARGUMENT
                                .withDescription("cairn: the retention of idempotency keys must be from 1s to 24h")
                                .asRuntimeException());
                return;
            }
            Audit audit = Audit.ofCall();
            set = Caller.ofCall()
                    .propose(context.proposals(), new RetainIdempotencyKeys(millis))
                    .thenApply(Replies::accepted)
                    .thenRun(() -> audit.changed(
                            "the retention of idempotency keys: " + GoDuration.format(Duration.ofMillis(millis))));
        }
        replies.respond(
                set.thenCompose(done -> context.reads().linearizable()),
                replies.reader(),
                call,
                view -> IdempotencyKeysResponse.newBuilder()
                        .setRetentionMs(
                                IdempotencyKeys.retentionMillis(view.machine().table()))
                        .setBytes(view.usage().idempotencyBytes())
                        .build());
    }

    /**
     * Finalizes an upgrade, or only plans it. The caller's permission is not checked when the entry is applied, so this
     * method checks it. The check uses a linearizable view, because the local state may lack recent changes to users.
     */
    @Override
    public void finalizeUpgrade(FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResponse> call) {
        Caller caller = Caller.ofCall();
        Audit audit = Audit.ofCall();
        CompletableFuture<FinalizeUpgradeResponse> done = replies.query(
                        context.reads().linearizable(), view -> {
                            caller.check(view, RequiredPermission.ADMIN);
                            return request.getPlan();
                        })
                .thenCompose(planOnly ->
                        planOnly ? planUpgrade() : finalizeUpgrade(audit).thenApply(AdminMessages::upgrade));
        replies.later(done, call, response -> response);
    }

    private CompletableFuture<FinalizeUpgradeResponse> planUpgrade() {
        return upgrades.plan()
                .thenCombine(
                        warnings.find(status.get()),
                        (plan, found) -> AdminMessages.upgrade(plan).toBuilder()
                                .addAllWarnings(found)
                                .build());
    }

    private CompletableFuture<UpgradeControl.Plan> finalizeUpgrade(Audit audit) {
        return upgrades.finalizeUpgrade().thenApply(plan -> {
            if (!plan.obstacles().isEmpty()) {
                throw Status.FAILED_PRECONDITION
                        .withDescription("cairn: nothing was finalized: " + String.join(". ", plan.obstacles()))
                        .asRuntimeException();
            }
            if (plan.isReady()) {
                audit.changed("the active versions: " + plan.target());
            }
            return plan;
        });
    }

    @Override
    public void endStreams() {
        backups.endStreams();
    }
}
