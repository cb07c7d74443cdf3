package io.cairn.client.admin;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.ExplainRaftLogRequest;
import io.cairn.api.admin.ExplainRaftLogResponse;
import io.cairn.api.admin.PeerStatusRequest;
import io.cairn.api.admin.ProbePeersRequest;
import io.cairn.api.admin.ProbePeersResponse;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.HashKVResponse;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.StatusResponse;
import io.cairn.client.Header;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Wire;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Queries the status of individual peers. Each call goes only to the given endpoint, which need not be one of the
 * client's configured endpoints. Methods block and report failures as described in {@link io.cairn.client.Kv}.
 * Thread-safe.
 *
 * <pre>{@code
 * for (String endpoint : client.endpoints()) {
 *     PeerStatus peer = client.status().peer(endpoint);
 *     System.out.println(peer.name() + " " + peer.role() + " ready=" + peer.ready());
 * }
 * }</pre>
 */
public final class Status {
    private final Async async;

    /** Internal constructor that is not part of the API. Use {@link io.cairn.client.CairnClient#status()}. */
    public Status(Calls calls) {
        this.async = new Async(calls);
    }

    /**
     * The status of a member in the format of etcd's API. Both Cairn and etcd report it.
     *
     * @param version the version of the API that the member serves
     * @param dbSize the size of the member's store on disk, in bytes
     * @param dbSizeInUse the number of bytes of {@code dbSize} that hold data
     * @param leader the unsigned member ID of the leader, or 0 for none
     * @param raftIndex the index of the last committed entry
     * @param raftAppliedIndex the index of the last applied entry
     * @param errors human-readable alarms and other problems
     * @param learner whether the member is a learner, which has no vote
     * @param storageVersion the version of the member's data format, or empty if it is not reported
     * @param dbSizeQuota the size in bytes at which writes are rejected, or 0 if it is not reported
     * @param downgrade the cluster's downgrade status
     */
    public record EtcdStatus(
            Header header,
            String version,
            long dbSize,
            long dbSizeInUse,
            long leader,
            long raftIndex,
            long raftTerm,
            long raftAppliedIndex,
            List<String> errors,
            boolean learner,
            String storageVersion,
            long dbSizeQuota,
            Downgrade downgrade) {
        public EtcdStatus {
            errors = List.copyOf(errors);
        }

        static EtcdStatus of(StatusResponse wire) {
            return new EtcdStatus(
                    Wire.header(wire.getHeader()),
                    wire.getVersion(),
                    wire.getDbSize(),
                    wire.getDbSizeInUse(),
                    wire.getLeader(),
                    wire.getRaftIndex(),
                    wire.getRaftTerm(),
                    wire.getRaftAppliedIndex(),
                    wire.getErrorsList(),
                    wire.getIsLearner(),
                    wire.getStorageVersion(),
                    wire.getDbSizeQuota(),
                    new Downgrade(
                            wire.getDowngradeInfo().getEnabled(),
                            wire.getDowngradeInfo().getTargetVersion()));
        }
    }

    /**
     * The downgrade status of the cluster.
     *
     * @param enabled whether the cluster is downgrading to an earlier version, which is never the case for Cairn
     * @param target the target version, or empty if there is none
     */
    public record Downgrade(boolean enabled, String target) {}

    /**
     * A hash over all key-values and their revisions. Members with the same data have the same hash if their
     * {@code compactRevision} and {@code hashRevision} are also equal.
     *
     * @param hash the hash, an unsigned 32-bit value
     * @param compactRevision the revision of the last compaction, or -1 for none
     * @param hashRevision the revision up to which keys were hashed, or 0 if it is not reported
     */
    public record KvHash(Header header, long hash, long compactRevision, long hashRevision) {
        static KvHash of(HashKVResponse wire) {
            return new KvHash(
                    Wire.header(wire.getHeader()),
                    Integer.toUnsignedLong(wire.getHash()),
                    wire.getCompactRevision(),
                    wire.getHashRevision());
        }
    }

    /**
     * The reasons why a peer retains each part of its Raft log.
     *
     * @param parts the parts of the Raft log, oldest first
     * @param maxBytes the size limit of the Raft log on disk
     */
    public record RaftLogExplanation(List<RaftLogPart> parts, long maxBytes) {
        public RaftLogExplanation {
            parts = List.copyOf(parts);
        }

        static RaftLogExplanation of(ExplainRaftLogResponse wire) {
            return new RaftLogExplanation(
                    wire.getPartsList().stream()
                            .map(part -> new RaftLogPart(
                                    RaftLogExtent.of(part.getExtent()), part.getHeldBy(), part.getWhy()))
                            .toList(),
                    wire.getMaxBytes());
        }
    }

    /**
     * Consecutive Raft log files that are kept for the same reason.
     *
     * @param heldBy the category of the reason, which is {@code snapshot}, {@code retained}, {@code transfer},
     *     {@code archive} or {@code open}
     * @param reason a human-readable explanation
     */
    public record RaftLogPart(RaftLogExtent extent, String heldBy, String reason) {}

    /**
     * The results of a connectivity check, in which one peer calls the peer port of every member, including its own.
     *
     * @param advertisedUrl the peer URL in the probing peer's own settings, which may differ from the URL that the
     *     cluster knows
     */
    public record Probes(String advertisedUrl, List<Probe> members) {
        public Probes {
            members = List.copyOf(members);
        }

        static Probes of(ProbePeersResponse wire) {
            return new Probes(
                    wire.getAdvertisedUrl(),
                    wire.getProbesList().stream()
                            .map(probe -> new Probe(
                                    probe.getId(),
                                    probe.getAddress(),
                                    probe.getError(),
                                    probe.hasStatus()
                                            ? Optional.of(PeerStatus.of(probe.getStatus()))
                                            : Optional.empty()))
                            .toList());
        }
    }

    /**
     * The result of one call to a member's peer port.
     *
     * @param id the member's ID
     * @param address the {@code host:port} that the cluster has registered for the member
     * @param error the reason why the call failed, or empty if the member responded
     * @param status the member's status, or empty if it did not arrive in time. A member reports its status to other
     *     peers even while its client port is closed.
     */
    public record Probe(long id, String address, String error, Optional<PeerStatus> status) {
        /** Returns whether the member responded. */
        public boolean isSuccess() {
            return error.isEmpty();
        }
    }

    /** Returns the asynchronous view of this API, whose methods return futures. */
    public Async async() {
        return async;
    }

    /**
     * Returns the status of a Cairn peer. This method works without a leader. It fails with UNIMPLEMENTED against etcd.
     */
    public PeerStatus peer(String endpoint) {
        return Calls.await(async.peer(endpoint));
    }

    /** Returns the status of a member in the format of etcd's API. This method works without a leader. */
    public EtcdStatus etcd(String endpoint) {
        return Calls.await(async.etcd(endpoint));
    }

    /** Checks with a linearizable read that the peer serves requests, and returns how long that took. */
    public Duration health(String endpoint) {
        return Calls.await(async.health(endpoint));
    }

    /** Returns a hash of all keys and values up to {@code revision}, where 0 means the current revision. */
    public KvHash hashKv(String endpoint, long revision) {
        return Calls.await(async.hashKv(endpoint, revision));
    }

    /** Like {@link #hashKv(String, long)}, with a custom timeout for large stores. */
    public KvHash hashKv(String endpoint, long revision, Duration timeout) {
        return Calls.await(async.hashKv(endpoint, revision, timeout));
    }

    /** Explains why the peer keeps each part of its Raft log. Fails with UNIMPLEMENTED against etcd. */
    public RaftLogExplanation explainRaftLog(String endpoint) {
        return Calls.await(async.explainRaftLog(endpoint));
    }

    /**
     * Makes the peer call every member's peer port, and returns the results. This method works without a leader. It
     * fails with UNIMPLEMENTED against etcd.
     */
    public Probes probePeers(String endpoint) {
        return Calls.await(async.probePeers(endpoint));
    }

    /**
     * The asynchronous variant of {@link Status}. Its futures follow the contract of {@link io.cairn.client.Kv.Async}.
     */
    public static final class Async {
        /**
         * The request of the health check. It reads the same key as etcd's own health check. The key need not exist.
         */
        private static final RangeRequest HEALTH = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("health"))
                .build();

        private final Calls calls;

        private Async(Calls calls) {
            this.calls = calls;
        }

        /** See {@link Status#peer(String)}. */
        public CompletableFuture<PeerStatus> peer(String endpoint) {
            return calls.at(
                    endpoint, AdminGrpc.getStatusMethod(), PeerStatusRequest.getDefaultInstance(), PeerStatus::of);
        }

        /** See {@link Status#etcd(String)}. */
        public CompletableFuture<EtcdStatus> etcd(String endpoint) {
            return calls.at(
                    endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), EtcdStatus::of);
        }

        /** See {@link Status#health(String)}. */
        public CompletableFuture<Duration> health(String endpoint) {
            long start = System.nanoTime();
            return calls.at(
                    endpoint, KVGrpc.getRangeMethod(), HEALTH, response -> Duration.ofNanos(System.nanoTime() - start));
        }

        /** See {@link Status#hashKv(String, long)}. */
        public CompletableFuture<KvHash> hashKv(String endpoint, long revision) {
            return hashKv(endpoint, revision, calls.requestTimeout());
        }

        /** See {@link Status#hashKv(String, long, Duration)}. */
        public CompletableFuture<KvHash> hashKv(String endpoint, long revision, Duration timeout) {
            HashKVRequest request =
                    HashKVRequest.newBuilder().setRevision(revision).build();
            return calls.at(endpoint, MaintenanceGrpc.getHashKVMethod(), request, false, timeout, KvHash::of);
        }

        /** See {@link Status#probePeers(String)}. */
        public CompletableFuture<Probes> probePeers(String endpoint) {
            return calls.at(
                    endpoint, AdminGrpc.getProbePeersMethod(), ProbePeersRequest.getDefaultInstance(), Probes::of);
        }

        /** See {@link Status#explainRaftLog(String)}. */
        public CompletableFuture<RaftLogExplanation> explainRaftLog(String endpoint) {
            return calls.at(
                    endpoint,
                    AdminGrpc.getExplainRaftLogMethod(),
                    ExplainRaftLogRequest.getDefaultInstance(),
                    RaftLogExplanation::of);
        }
    }
}
