package io.cairn.system.cluster;

import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MemberAddResponse;
import io.cairn.api.etcd.MemberPromoteRequest;
import io.cairn.api.etcd.MemberPromoteResponse;
import io.cairn.api.etcd.MemberRemoveRequest;
import io.cairn.api.etcd.MemberRemoveResponse;
import io.cairn.testkit.Await;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;

/** Membership change requests. */
final class MemberRequests {
    /**
     * The errors that are safe to retry, because the cluster returns them before it changes anything. They can occur
     * briefly after a peer has started or a leader was elected.
     */
    private static final Set<String> NOT_YET = Set.of(
            "etcdserver: unhealthy cluster", "etcdserver: re-configuration failed due to not enough started members");

    private MemberRequests() {}

    static MemberAddResponse add(PeerProcess through, PeerProcess joiner, boolean learner) {
        return through.client()
                .cluster()
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs(joiner.peerUrl())
                        .setIsLearner(learner)
                        .build());
    }

    static MemberPromoteResponse promote(PeerProcess through, long id) {
        return through.client()
                .cluster()
                .memberPromote(MemberPromoteRequest.newBuilder().setID(id).build());
    }

    static MemberRemoveResponse remove(PeerProcess through, long id) {
        return through.client()
                .cluster()
                .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    }

    /** Retries while the leader considers the cluster unhealthy. */
    static <T> T whenHealthy(Callable<T> change) {
        AtomicReference<T> response = new AtomicReference<>();
        AtomicReference<StatusRuntimeException> refusal = new AtomicReference<>();
        Await.until(() -> "the change is made, not " + refusal.get(), Await.LONG, () -> {
            try {
                response.set(change.call());
                return true;
            } catch (StatusRuntimeException e) {
                if (!NOT_YET.contains(String.valueOf(e.getStatus().getDescription()))) {
                    throw new AssertionError("a change of members failed", e);
                }
                refusal.set(e);
                return false;
            }
        });
        return response.get();
    }
}
