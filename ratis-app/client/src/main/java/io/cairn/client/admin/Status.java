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
 * The status of individual peers. Each call goes to the given endpoint only, which need not be one that the client was
 * created with. Blocks and fails like {@link io.cairn.client.Kv}.
 */
public final class Status {
    private final Async async;

    /** Not part of the API; use {@link io.cairn.client.CairnClient#status()}. */
    public Status(Calls calls) {
        this.async = new Async(calls);
    }

    /**
     * The status that a member reports in etcd's terms; a real etcd reports it too.
     *
     * @param version the version of the API that the member serves
     * @param dbSize the size of the member's store on disk, in bytes
     * @param dbSizeInUse the number of bytes of {@code dbSize} that hold data
     * @param leader member id of the leader, unsigned, 0 for none
     * @param raftIndex the index of the last committed entry
     * @param raftAppliedIndex the index of the last applied entry
     * @param errors human-readable alarms and other problems
     * @param learner whether the member is a learner, which has no vote
     * @param storageVersion version of the member's data format; empty if not reported
     * @param dbSizeQuota size in bytes at which writes are rejected; 0 if not reported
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
     * Whether the cluster is downgrading to an earlier version. Never enabled on Cairn.
     *
     * @param target the target version; empty if there is none
     */
    public record Downgrade(boolean enabled, String target) {}

    /**
     * A hash over all key-values and their revisions. Members with the same data have the same hash if their
     * {@code compactRevision} and {@code hashRevision} are also equal.
     *
     * @param hash the hash, an unsigned 32-bit value
     * @param compactRevision the revision of the last compaction, -1 for none
     * @param hashRevision the revision up to which keys were hashed; 0 if not reported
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
     * Why a peer keeps each part of its Raft log.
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
     * @param heldBy {@code snapshot}, {@code retained}, {@code transfer}, {@code archive} or {@code open}
     * @param reason a human-readable explanation
     */
    public record RaftLogPart(RaftLogExtent extent, String heldBy, String reason) {}

    /**
     * What a peer found when it called every member's peer port, its own included.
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
     * One call to a member's peer port.
     *
     * @param address the {@code host:port} that the cluster knows for the member
     * @param error why the call failed; empty if the member responded
     * @param status the member's status, which it gives to its peers even while its client port is closed; empty if it
     *     gave none in time
     */
    public record Probe(long id, String address, String error, Optional<PeerStatus> status) {
        /** Whether the member responded. */
        public boolean isSuccess() {
            return error.isEmpty();
        }
    }

    /** The same calls, returning futures. */
    public Async async() {
        return async;
    }

    /** Returns the status of a Cairn peer. Needs no leader. Fails with UNIMPLEMENTED against etcd. */
    public PeerStatus peer(String endpoint) {
        return Calls.await(async.peer(endpoint));
    }

    /** Returns the status of a member in etcd's terms. Needs no leader. */
    public EtcdStatus etcd(String endpoint) {
        return Calls.await(async.etcd(endpoint));
    }

    /** Checks with a linearizable read that the peer serves requests, and returns how long that took. */
    public Duration health(String endpoint) {
        return Calls.await(async.health(endpoint));
    }

    /** Hashes all key-values up to {@code revision}, 0 for the current one. */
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
     * Asks the peer to call every member's peer port, and returns the results. Needs no leader. Fails with
     * UNIMPLEMENTED against etcd.
     */
    public Probes probePeers(String endpoint) {
        return Calls.await(async.probePeers(endpoint));
    }

    /** The calls of {@link Status} without blocking. Futures behave like those of {@link io.cairn.client.Kv.Async}. */
    public static final class Async {
        /** Reads the key that etcd's own health check reads. It need not exist. */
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
