package io.cairn.server.machine;

import io.cairn.api.error.ApiError;
import io.cairn.api.machine.ActivateRequest;
import io.cairn.api.machine.ActivateResponse;
import io.cairn.api.machine.ImportKeysRequest;
import io.cairn.api.machine.ImportKeysResponse;
import io.cairn.api.machine.MachineStatusRequest;
import io.cairn.api.machine.MachineStatusResponse;
import io.cairn.api.machine.ReloadRequest;
import io.cairn.api.machine.ResolveFailedTimersRequest;
import io.cairn.api.machine.ResolveFailedTimersResponse;
import io.cairn.api.machine.ResumeRequest;
import io.cairn.api.machine.ResumeResponse;
import io.cairn.api.machine.SkipRequest;
import io.cairn.api.machine.SkipResponse;
import io.cairn.consensus.Requester;
import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.MachineStateException;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.WireBytes;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.machine.ImportKeys;
import io.cairn.store.machine.ResolveFailedTimers;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Implements cairn.v1.MachineAdmin, which deploys, inspects and recovers the state machine. Never blocks. */
public final class MachineAdminService extends MachineDataService {
    private final ServiceContext context;
    private final Replies replies;
    private final MachineHost host;

    public MachineAdminService(ServiceContext context, MachineHost host) {
        super(context);
        this.context = context;
        this.replies = context.replies();
        this.host = host;
    }

    @Override
    public void status(MachineStatusRequest request, StreamObserver<MachineStatusResponse> call) {
        AtomicBoolean unconfirmed = new AtomicBoolean();
        CompletableFuture<MachineStatusResponse> status = replies.query(
                        recent(() -> unconfirmed.set(true)), MachineMessages::status)
                .thenApply(known -> known.setInactive(host.inactivity()).setUnconfirmed(unconfirmed.get()))
                .thenCompose(known -> host.recovery()
                        .reports()
                        .thenCompose(reports -> host.deployment()
                                .files(reports.received().keySet())
                                .thenApply(files -> MachineMessages.withMembers(known, reports, files))));
        replies.later(status, call, found -> found);
    }

    @Override
    public void reload(ReloadRequest request, StreamObserver<ActivateResponse> call) {
        deploy(call, () -> host.deployment().reload(request.getForce()));
    }

    @Override
    public void activate(ActivateRequest request, StreamObserver<ActivateResponse> call) {
        deploy(call, () -> host.deployment().activate(request.getChecksum(), request.getForce()));
    }

    private void deploy(
            StreamObserver<ActivateResponse> call, Supplier<CompletableFuture<Deployment.Change>> deployment) {
        Audit audit = Audit.ofCall();
        replies.later(asAdmin(deployment), call, change -> {
            audit.changed("the active code: " + change.code());
            return MachineMessages.change(change);
        });
    }

    @Override
    public void resume(ResumeRequest request, StreamObserver<ResumeResponse> call) {
        Audit audit = Audit.ofCall();
        replies.write(asAdmin(() -> host.recovery().resume(request.getFrom())), call, outcome -> {
            audit.changed("the state machine was resumed"
                    + (request.getFrom().isEmpty() ? "" : " from " + request.getFrom()));
            return ResumeResponse.getDefaultInstance();
        });
    }

    /**
     * Runs a change if the caller is an administrator. The permission is not checked when the entry is applied, so this
     * method checks it. The check uses a linearizable view, because the local state may lack recent changes to users.
     */
    private <T> CompletableFuture<T> asAdmin(Supplier<CompletableFuture<T>> change) {
        if (context.reads().isStalled()) {
            return CompletableFuture.failedFuture(new MachineStateException(
                    "a call of the state machine is blocking all writes; see `cairn machine status`"));
        }
        Caller caller = Caller.ofCall();
        return replies.query(context.reads().linearizable(), view -> {
                    caller.check(view, RequiredPermission.ADMIN);
                    return change;
                })
                .thenCompose(Supplier::get);
    }

    @Override
    public void skip(SkipRequest request, StreamObserver<SkipResponse> call) {
        Audit audit = Audit.ofCall();
        replies.later(
                CompletableFuture.completedFuture(host.recovery()).thenCompose(MachineRecovery::skip), call, index -> {
                    audit.changed("Raft log entry " + index + " was skipped");
                    return SkipResponse.newBuilder().setIndex(index).build();
                });
    }

    @Override
    public void importKeys(ImportKeysRequest request, StreamObserver<ImportKeysResponse> call) {
        boolean hasEmptyKey =
                request.getKeysList().stream().anyMatch(key -> key.getKey().isEmpty());
        if (!context.rejectIfInvalid(call, hasEmptyKey ? ApiError.EMPTY_KEY : null, request)) {
            ImportKeys keys = new ImportKeys(request.getKeysList().stream()
                    .map(key -> Map.entry(WireBytes.fromWire(key.getKey()), WireBytes.fromWire(key.getValue())))
                    .toList());
            Audit audit = Audit.ofCall();
            replies.write(Caller.ofCall().propose(context.proposals(), keys), call, _ -> {
                audit.changed(request.getKeysCount() + " keys of the state machine were imported");
                return ImportKeysResponse.getDefaultInstance();
            });
        }
    }

    @Override
    public void resolveFailedTimers(
            ResolveFailedTimersRequest request, StreamObserver<ResolveFailedTimersResponse> call) {
        Audit audit = Audit.ofCall();
        CompletableFuture<Long> resolved = asAdmin(() -> {
            long count;
            try (View view = context.reads().local()) {
                count = view.usage().failedTimers();
            }
            return context.proposals()
                    .propose(new ResolveFailedTimers(request.getDiscard()), Requester.CLUSTER)
                    .thenApply(Replies::accepted)
                    .thenApply(done -> count);
        });
        replies.later(resolved, call, count -> {
            audit.changed("the failed timers were " + (request.getDiscard() ? "discarded" : "retried"));
            return ResolveFailedTimersResponse.newBuilder().setCount(count).build();
        });
    }
}
