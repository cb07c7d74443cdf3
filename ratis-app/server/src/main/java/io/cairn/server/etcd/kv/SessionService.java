package io.cairn.server.etcd.kv;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.DeleteRangeResponse;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.api.session.OpenSessionRequest;
import io.cairn.api.session.OpenSessionResponse;
import io.cairn.api.session.SessionGrpc;
import io.cairn.consensus.Requester;
import io.cairn.server.metrics.KvCounts;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.RequestIds;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.space.PhysicalCompaction;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Outcome;
import io.cairn.store.sessions.OpenSession;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Implements cairn.v1.Session, which offers the writes of the KV service and applies each write only once, even if the
 * client retries it. Never blocks.
 */
public final class SessionService implements SessionGrpc.AsyncService, BindableService {

    private final ServiceContext context;
    private final KvService keys;

    private final SecureRandom random = new SecureRandom();

    public SessionService(ServiceContext context, PhysicalCompaction compaction, KvCounts counts) {
        this.context = context;
        this.keys = new KvService(context.withProposals(this::proposeOnce), compaction, counts);
    }

    /** Maps a full method name of this service to its etcd equivalent; returns other names unchanged. */
    public static String etcdName(String method) {
        boolean write = method.startsWith(SessionGrpc.SERVICE_NAME + "/")
                && !method.equals(SessionGrpc.getOpenMethod().getFullMethodName());
        return write ? method.replace(SessionGrpc.SERVICE_NAME, KVGrpc.SERVICE_NAME) : method;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(SessionGrpc.bindService(this), new RequestIds());
    }

    @Override
    public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> call) {
        Caller caller = Caller.ofCall();
        long nonce = random.nextLong();
        CompletableFuture<Outcome> opened = caller.propose(context.proposals(), new OpenSession(nonce));
        context.replies()
                .write(
                        opened,
                        call,
                        outcome -> OpenSessionResponse.newBuilder()
                                .setSession(RequestIds.session(((Outcome.SessionOpened) outcome).slot(), nonce))
                                .build());
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> call) {
        keys.put(request, call);
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> call) {
        keys.deleteRange(request, call);
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
        keys.txn(request, call);
    }

    /**
     * Returns a context for other services behind {@link RequestIds}, in which a write with a request id is applied
     * once, like the writes of this service.
     */
    public ServiceContext optionalSessions() {
        return context.withProposals((sent, requester) -> RequestIds.isPresent()
                ? proposeOnce(sent, requester)
                : context.proposals().propose(sent, requester));
    }

    private CompletableFuture<Outcome> proposeOnce(Envelope sent, Requester requester) {
        return context.proposals()
                .propose(sent.with(RequestIds.ofCall()), requester)
                .thenApply(SessionService::orThrow);
    }

    private static Outcome orThrow(Outcome outcome) {
        if (outcome instanceof Outcome.SessionExpired) {
            throw ApiError.SESSION_EXPIRED.exception("");
        }
        if (outcome instanceof Outcome.AlreadyApplied) {
            throw ApiError.ALREADY_APPLIED.exception();
        }
        return outcome;
    }
}
