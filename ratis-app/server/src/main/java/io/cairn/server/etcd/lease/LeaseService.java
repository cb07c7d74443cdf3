package io.cairn.server.etcd.lease;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrantResponse;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseLeasesResponse;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.LeaseRevokeResponse;
import io.cairn.api.etcd.LeaseStatus;
import io.cairn.api.etcd.LeaseTimeToLiveRequest;
import io.cairn.api.etcd.LeaseTimeToLiveResponse;
import io.cairn.server.budget.Budget;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.WireBytes;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** etcd's Lease service. Handlers run on event loops and never block. */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
    /** etcd's limit, in seconds: about 285 years. */
    public static final long TTL_MAX = 9_000_000_000L;

    private static final long NO_SUCH_LEASE = -1;

    private final ServiceContext context;
    private final LeaseTimes leases;
    private final LeaseIds ids = new LeaseIds();
    private final Budget renewals;
    private final Replies replies;

    /** @param renewals the budget for the renewals that streams have in progress */
    public LeaseService(ServiceContext context, LeaseTimes leases, Budget renewals) {
        this.context = context;
        this.leases = leases;
        this.renewals = renewals;
        this.replies = context.replies();
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> call) {
        if (request.getTTL() > TTL_MAX) {
            call.onError(ApiError.LEASE_TTL_TOO_LARGE.exception());
            return;
        }
        long id = request.getID() == 0 ? ids.next() : request.getID();
        long ttl = Math.max(leases.minTtlSeconds(), request.getTTL());
        replies.write(
                Caller.ofCall().propose(context.proposals(), new LeaseGrant(id, ttl, request.getForCursors())),
                call,
                outcome -> {
                    Outcome.Granted granted = (Outcome.Granted) outcome;
                    return LeaseGrantResponse.newBuilder()
                            .setHeader(context.header(granted.revision()))
                            .setID(granted.lease().id())
                            .setTTL(granted.lease().ttlSeconds())
                            .build();
                });
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> call) {
        replies.write(
                // A revocation may take several steps, and other clients may wait for the locks that it frees.
                revoke(Caller.ofCall().detached(), request.getID()),
                call,
                outcome -> LeaseRevokeResponse.newBuilder()
                        .setHeader(context.header(outcome.revision()))
                        .build());
    }

    private CompletableFuture<Outcome> revoke(Caller caller, long id) {
        return caller.propose(context.proposals(), new LeaseRevoke(id))
                .thenCompose(outcome -> outcome instanceof Outcome.Revoking
                        ? revoke(caller, id).thenApply(last -> isGone(last) ? outcome : last)
                        : CompletableFuture.completedFuture(outcome));
    }

    /**
     * Returns whether the lease no longer exists. A lease with very many keys is revoked in steps, and another caller
     * may have run the last step.
     */
    private static boolean isGone(Outcome outcome) {
        return outcome instanceof Outcome.Rejected rejected && rejected.reason() == Outcome.Reason.LEASE_NOT_FOUND;
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> call) {
        KeepAliveStream stream = new KeepAliveStream(
                (ServerCallStreamObserver<LeaseKeepAliveResponse>) call, context, leases, new RenewalWindow(renewals));
        stream.begin();
        return stream;
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> call) {
        Caller caller = Caller.ofCall();
        CompletableFuture<OptionalLong> left = leases.secondsLeft(request.getID(), caller.client());
        replies.encode(left.thenApply(known -> context.reads().local()), call, (view, attempt, out) -> {
            if (request.getKeys()) {
                caller.check(view, new RequiredPermission.ReadLease(request.getID()));
            }
            LeaseTimeToLiveResponse response = timeToLive(request.getID(), left.join(), view);
            out.merge(response);
            if (request.getKeys() && response.getTTL() != NO_SUCH_LEASE) {
                view.leaseKeys(request.getID(), key -> {
                    attempt.count(key.length());
                    out.add(LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER, WireBytes.toWire(key));
                });
            }
        });
    }

    private LeaseTimeToLiveResponse timeToLive(long id, OptionalLong left, View view) {
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(context.header(view.revision()))
                .setID(id);
        Lease lease = left.isEmpty() ? null : view.lease(id);
        return lease == null
                ? response.setTTL(NO_SUCH_LEASE).build()
                : response.setTTL(left.getAsLong())
                        .setGrantedTTL(lease.ttlSeconds())
                        .build();
    }

    /** As in etcd, the call is rejected unless the caller may read the keys of every lease. */
    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> call) {
        Caller caller = Caller.ofCall();
        replies.encode(CompletableFuture.completedFuture(context.reads().local()), call, (view, attempt, out) -> {
            out.add(LeaseLeasesResponse.HEADER_FIELD_NUMBER, context.header(view.revision()));
            view.leases(lease -> {
                attempt.count(Long.BYTES);
                caller.check(view, new RequiredPermission.ReadLease(lease.id()));
                out.add(
                        LeaseLeasesResponse.LEASES_FIELD_NUMBER,
                        LeaseStatus.newBuilder().setID(lease.id()).build());
            });
        });
    }
}
