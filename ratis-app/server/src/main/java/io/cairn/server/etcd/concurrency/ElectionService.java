package io.cairn.server.etcd.concurrency;

import static io.cairn.server.rpc.WireBytes.fromWire;
import static io.cairn.server.rpc.WireBytes.toWire;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.election.CampaignRequest;
import io.cairn.api.etcd.election.CampaignResponse;
import io.cairn.api.etcd.election.ElectionGrpc;
import io.cairn.api.etcd.election.LeaderKey;
import io.cairn.api.etcd.election.LeaderRequest;
import io.cairn.api.etcd.election.LeaderResponse;
import io.cairn.api.etcd.election.ProclaimRequest;
import io.cairn.api.etcd.election.ProclaimResponse;
import io.cairn.api.etcd.election.ResignRequest;
import io.cairn.api.etcd.election.ResignResponse;
import io.cairn.common.Bytes;
import io.cairn.server.etcd.concurrency.Elections.Candidate;
import io.cairn.server.etcd.kv.KvResponses;
import io.cairn.server.etcd.lease.LeaseTimes;
import io.cairn.server.etcd.watch.WatchPump;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.model.KeyValue;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** etcd's Election service. Handlers run on event loops and never block, however long a client waits to be elected. */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {
    private final ServiceContext context;
    private final LeaseTimes leases;
    private final WatchPump pump;
    private final Replies replies;

    public ElectionService(ServiceContext context, LeaseTimes leases, WatchPump pump) {
        this.context = context;
        this.leases = leases;
        this.pump = pump;
        this.replies = context.replies();
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> call) {
        if (context.rejectIfInvalid(new UntypedCall<>(call), null, request)) {
            return;
        }
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        ((ServerCallStreamObserver<CampaignResponse>) call).setOnCancelHandler(() -> cancelled.complete(null));
        Bytes name = fromWire(request.getName());
        Bytes value = fromWire(request.getValue());
        replies.later(
                elections().campaign(name, request.getLease(), value, cancelled),
                new UntypedCall<>(call),
                elected -> CampaignResponse.newBuilder()
                        .setHeader(context.header(elected.revision()))
                        .setLeader(LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(toWire(elected.candidate().key()))
                                .setRev(elected.candidate().created())
                                .setLease(elected.candidate().lease()))
                        .build());
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> call) {
        if (rejectIfInvalid(request.hasLeader(), request.getLeader(), call)) {
            return;
        }
        if (context.rejectIfInvalid(new UntypedCall<>(call), null, request)) {
            return;
        }
        LeaderKey leader = request.getLeader();
        CompletableFuture<Long> proclaimed = elections()
                .proclaim(fromWire(leader.getKey()), leader.getLease(), leader.getRev(), fromWire(request.getValue()));
        replies.later(
                proclaimed,
                new UntypedCall<>(call),
                revision -> ProclaimResponse.newBuilder()
                        .setHeader(context.header(revision))
                        .build());
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> call) {
        if (rejectIfInvalid(request.hasLeader(), request.getLeader(), call)) {
            return;
        }
        LeaderKey leader = request.getLeader();
        Candidate candidate = new Candidate(fromWire(leader.getKey()), leader.getLease(), leader.getRev());
        replies.later(
                elections().resign(candidate),
                new UntypedCall<>(call),
                revision -> ResignResponse.newBuilder()
                        .setHeader(context.header(revision))
                        .build());
    }

    private boolean rejectIfInvalid(boolean named, LeaderKey leader, StreamObserver<?> call) {
        if (!named) {
            replies.fail(new UntypedCall<>(call), unknown("\"leader\" field must be provided"));
        } else if (leader.getKey().isEmpty()) {
            replies.fail(new UntypedCall<>(call), ApiError.EMPTY_KEY.exception());
        }
        return !named || leader.getKey().isEmpty();
    }

    /** Returns an {@link Elections} that acts on behalf of the current call's caller. */
    private Elections elections() {
        return new Elections(new LeasedKeyQueue(context, leases, pump));
    }

    private static StatusRuntimeException unknown(String text) {
        return Status.UNKNOWN.withDescription(text).asRuntimeException();
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        replies.later(elections().leader(fromWire(request.getName())), new UntypedCall<>(call), found -> {
            KeyValue leader = found.kv();
            if (leader == null) {
                throw unknown("election: no leader");
            }
            return response(context, found.revision(), leader);
        });
    }

    static LeaderResponse response(ServiceContext context, long revision, KeyValue leader) {
        return LeaderResponse.newBuilder()
                .setHeader(context.header(revision))
                .setKv(KvResponses.keyValue(leader))
                .build();
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        Bytes name = fromWire(request.getName());
        new ElectionObserver((ServerCallStreamObserver<LeaderResponse>) call, elections(), name, pump, context).begin();
    }
}
