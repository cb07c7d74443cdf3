package io.cairn.server.etcd.maintenance;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmResponse;
import io.cairn.api.etcd.DefragmentRequest;
import io.cairn.api.etcd.DefragmentResponse;
import io.cairn.api.etcd.DowngradeInfo;
import io.cairn.api.etcd.DowngradeRequest;
import io.cairn.api.etcd.DowngradeResponse;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.HashKVResponse;
import io.cairn.api.etcd.HashRequest;
import io.cairn.api.etcd.HashResponse;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.api.etcd.MoveLeaderResponse;
import io.cairn.api.etcd.SnapshotRequest;
import io.cairn.api.etcd.SnapshotResponse;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.StatusResponse;
import io.cairn.consensus.LeaderTransfer;
import io.cairn.server.etcd.snapshotfile.BackupSource;
import io.cairn.server.rpc.ApiErrors;
import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.EtcdVersion;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Streaming;
import io.cairn.server.rpc.Workers.Lane;
import io.cairn.server.space.Defragmentation;
import io.cairn.server.space.StoreSize;
import io.cairn.store.View;
import io.cairn.store.keys.HashResult;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.regex.Pattern;

/** etcd's Maintenance service. Everything except alarms concerns this peer only. */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase implements Streaming {
    private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+(\\.\\d+)?");

    private final ServiceContext context;
    private final StoreSize size;
    private final long quotaBytes;
    private final LeaderTransfer leadership;
    private final Defragmentation defragmentation;
    private final Alarms alarms;
    private final SnapshotSender snapshots;
    private final Replies replies;

    public MaintenanceService(
            ServiceContext context,
            StoreSize size,
            long quotaBytes,
            LeaderTransfer leadership,
            Defragmentation defragmentation,
            BackupSource backups) {
        this.context = context;
        this.size = size;
        this.quotaBytes = quotaBytes;
        this.leadership = leadership;
        this.defragmentation = defragmentation;
        this.replies = context.replies();
        this.alarms = new Alarms(context);
        this.snapshots = new SnapshotSender(backups, replies);
    }

    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> call) {
        alarms.handle(request, call);
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> call) {
        context.local(call, this::status);
    }

    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> call) {
        replies.later(defragmentation.defragment(), call, done -> DefragmentResponse.getDefaultInstance());
    }

    @Override
    public void hash(HashRequest request, StreamObserver<HashResponse> call) {
        scan(
                0,
                call,
                view -> HashResponse.newBuilder()
                        .setHeader(context.header(view.revision()))
                        .setHash(view.stateHash())
                        .build());
    }

    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> call) {
        scan(request.getRevision(), call, view -> hash(view, request.getRevision()));
    }

    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> call) {
        snapshots.send(call);
    }

    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> call) {
        Audit audit = Audit.ofCall();
        replies.later(leadership.transfer(request.getTargetID()), call, result -> switch (result) {
            case DONE -> {
                audit.changed("member " + Long.toHexString(request.getTargetID()) + ": MoveLeader");
                yield MoveLeaderResponse.getDefaultInstance();
            }
            case NOT_LEADER -> throw ApiError.NOT_LEADER.exception();
            case BAD_TRANSFEREE -> throw ApiError.BAD_TRANSFEREE.exception();
            case TIMED_OUT -> throw ApiError.TRANSFER_TIMED_OUT.exception();
        });
    }

    /**
     * Rejects every downgrade target, because Cairn does not support etcd's downgrade procedure. A cancellation
     * succeeds without effect.
     */
    @Override
    public void downgrade(DowngradeRequest request, StreamObserver<DowngradeResponse> call) {
        if (request.getAction() == DowngradeRequest.DowngradeAction.CANCEL) {
            context.local(
                    call,
                    view -> DowngradeResponse.newBuilder()
                            .setHeader(context.header(view.revision()))
                            .setVersion(EtcdVersion.CLUSTER.substring(0, EtcdVersion.CLUSTER.lastIndexOf('.')))
                            .build());
            return;
        }
        if (request.getAction() == DowngradeRequest.DowngradeAction.UNRECOGNIZED) {
            call.onError(ApiError.UNKNOWN_METHOD.exception());
            return;
        }
        boolean wellFormed = VERSION.matcher(request.getVersion()).matches();
        call.onError((wellFormed ? ApiError.DOWNGRADE_TARGET : ApiError.DOWNGRADE_FORMAT).exception());
    }

    /**
     * Reads the whole state on a dedicated thread, so that other reads do not wait behind it.
     *
     * @param revision the revision that the call requests, or 0
     */
    private <R> void scan(long revision, StreamObserver<R> call, Function<View, R> response) {
        Executor lane = replies.lane(Lane.SCAN, Caller.ofCall().client());
        context.view(true, revision).whenComplete((view, failure) -> {
            if (failure != null) {
                replies.fail(call, failure);
                return;
            }
            // A scan may be queued for a long time, and must not hold a view meanwhile.
            view.close();
            replies.respond(context.reads()::local, lane, call, response);
        });
    }

    private StatusResponse status(View view) {
        PeerStatusResponse status = context.peer().status();
        // Clients interpret a size of 0 as unknown.
        long bytes = Math.max(1, size.bytes());
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(context.header(view.revision()))
                .setVersion(EtcdVersion.SERVER)
                .setStorageVersion(EtcdVersion.STORAGE)
                .setDbSize(bytes)
                .setDbSizeInUse(Math.max(1, Math.min(bytes, size.bytesInUse())))
                .setDbSizeQuota(quotaBytes)
                .setLeader(status.getLeaderId())
                .setRaftTerm(status.getTerm())
                // The applied index may have been read later than the commit index. An applied entry is committed, so
                // report the higher index.
                .setRaftIndex(Math.max(status.getCommit(), status.getApplied()))
                .setRaftAppliedIndex(status.getApplied())
                .setIsLearner(status.getRole() == Role.LISTENER)
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
        if (status.getLeaderId() == 0) {
            response.addErrors(ApiError.NO_LEADER.text());
        }
        view.alarms().forEach(alarm -> response.addErrors(Alarms.text(alarm)));
        return response.build();
    }

    private HashKVResponse hash(View view, long revision) {
        HashResult result = view.hash(revision);
        if (result instanceof HashResult.Rejected rejected) {
            throw ApiErrors.of(rejected.reason()).exception();
        }
        HashResult.Hash hash = (HashResult.Hash) result;
        return HashKVResponse.newBuilder()
                .setHeader(context.header(view.revision()))
                .setHash(hash.hash())
                .setCompactRevision(hash.compactedRevision())
                .setHashRevision(hash.revision())
                .build();
    }

    @Override
    public void endStreams() {
        snapshots.endStreams();
    }
}
