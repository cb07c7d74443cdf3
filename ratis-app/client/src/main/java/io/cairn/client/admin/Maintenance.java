package io.cairn.client.admin;

import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.BeginCheckRequest;
import io.cairn.api.admin.BeginCheckResponse;
import io.cairn.api.admin.DescribeCheckRequest;
import io.cairn.api.admin.FinalizeUpgradeRequest;
import io.cairn.api.admin.FinalizeUpgradeResponse;
import io.cairn.api.admin.IdempotencyKeysRequest;
import io.cairn.api.etcd.AlarmMember;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmRequest.AlarmAction;
import io.cairn.api.etcd.AlarmResponse;
import io.cairn.api.etcd.DefragmentRequest;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.client.Header;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Wire;
import io.cairn.common.Preview;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Alarms, defragmentation and upgrades. Blocks and fails like {@link io.cairn.client.Kv}. */
public final class Maintenance {
    private final Async async;

    /** Not part of the API; use {@link io.cairn.client.CairnClient#maintenance()}. */
    public Maintenance(Calls calls) {
        this.async = new Async(calls);
    }

    /**
     * A condition that restricts what the cluster accepts.
     *
     * @param memberId the ID of the member that raised the alarm, unsigned
     * @param type {@code NOSPACE} or {@code CORRUPT}, as in etcd
     */
    public record Alarm(long memberId, String type) {}

    /** The active alarms, or the alarms that a call has just cleared. */
    public record AlarmList(Header header, List<Alarm> alarms) {
        public AlarmList {
            alarms = List.copyOf(alarms);
        }

        static AlarmList of(AlarmResponse wire) {
            return new AlarmList(
                    Wire.header(wire.getHeader()),
                    wire.getAlarmsList().stream()
                            .map(a -> new Alarm(a.getMemberID(), a.getAlarm().name()))
                            .toList());
        }

        AlarmList with(AlarmList other) {
            List<Alarm> all = new ArrayList<>(alarms);
            all.addAll(other.alarms());
            return new AlarmList(other.header(), all);
        }
    }

    /**
     * What finalizing an upgrade has changed, or would change.
     *
     * @param after the versions after finalizing; equal to {@code before} if there is nothing to raise
     * @param obstacles one sentence for each member that blocks the upgrade
     */
    public record Upgrade(VersionInfo before, VersionInfo after, List<String> obstacles) {
        public Upgrade {
            obstacles = List.copyOf(obstacles);
        }

        static Upgrade of(FinalizeUpgradeResponse wire) {
            return new Upgrade(
                    VersionInfo.of(wire.getBefore()), VersionInfo.of(wire.getAfter()), wire.getObstaclesList());
        }
    }

    /**
     * The idempotency keys of all users.
     *
     * @param retention how long a key is remembered at least
     * @param bytes what the keys and their results count against the quota
     */
    @Preview
    public record IdempotencyKeys(Duration retention, long bytes) {}

    /** Describes the idempotency keys. Needs the root role. */
    @Preview
    public IdempotencyKeys idempotencyKeys() {
        return idempotencyKeys(IdempotencyKeysRequest.newBuilder());
    }

    /**
     * Sets how long idempotency keys are remembered. Older keys are removed in the background, which frees their space; a write that is repeated
     * with such a key is applied again. Works while the quota is full. Needs the root role.
     *
     * @param retention from one second to 24 hours, which is the default
     */
    @Preview
    public IdempotencyKeys retainIdempotencyKeys(Duration retention) {
        return idempotencyKeys(IdempotencyKeysRequest.newBuilder().setRetentionMs(retention.toMillis()));
    }

    /** Setting the retention twice does no harm, so it is retried like a read. */
    private IdempotencyKeys idempotencyKeys(IdempotencyKeysRequest.Builder request) {
        return Calls.await(async.calls.read(
                AdminGrpc.getIdempotencyKeysMethod(),
                request.build(),
                keys -> new IdempotencyKeys(Duration.ofMillis(keys.getRetentionMs()), keys.getBytes())));
    }

    /** The same calls, returning futures. */
    public Async async() {
        return async;
    }

    /** Lists the active alarms. */
    public AlarmList alarms() {
        return Calls.await(async.alarms());
    }

    /** Clears all alarms and returns them. */
    public AlarmList disarm() {
        return Calls.await(async.disarm());
    }

    /** Returns the disk space of deleted data to the file system, on the peer at {@code endpoint} only. */
    public Header defragment(String endpoint, Duration timeout) {
        return Calls.await(async.defragment(endpoint, timeout));
    }

    /** Begins a {@link FullCheck}, which supersedes any running check, and returns the new check's Raft log index. */
    public long beginCheck() {
        return Calls.await(async.beginCheck());
    }

    /** Returns the newest check known to the responding peer. Needs no leader. */
    public FullCheck describeCheck() {
        return Calls.await(async.describeCheck());
    }

    /** Reports what {@link #finalizeUpgrade} would change, and which members block the upgrade. */
    public Upgrade planUpgrade() {
        return Calls.await(async.planUpgrade());
    }

    /**
     * Raises the cluster version and the state machine's version to the highest versions that all members support.
     * Afterwards, peers cannot be rolled back to older builds or to older versions of the state machine. Safe to
     * repeat. Fails with {@code FAILED_PRECONDITION} if a member blocks the upgrade.
     */
    public Upgrade finalizeUpgrade() {
        return Calls.await(async.finalizeUpgrade());
    }

    /**
     * The calls of {@link Maintenance} without blocking. Futures behave like those of {@link io.cairn.client.Kv.Async}.
     */
    public static final class Async {
        private final Calls calls;

        private Async(Calls calls) {
            this.calls = calls;
        }

        /** See {@link Maintenance#alarms()}. */
        public CompletableFuture<AlarmList> alarms() {
            return list(AlarmList::of);
        }

        private <R> CompletableFuture<R> list(Function<AlarmResponse, R> map) {
            AlarmRequest request =
                    AlarmRequest.newBuilder().setAction(AlarmAction.GET).build();
            return calls.read(MaintenanceGrpc.getAlarmMethod(), request, map);
        }

        /** See {@link Maintenance#disarm()}. Cancelling the future does not stop a request that was already sent. */
        public CompletableFuture<AlarmList> disarm() {
            return list(Function.identity()).thenCompose(active -> {
                CompletableFuture<AlarmList> cleared =
                        CompletableFuture.completedFuture(new AlarmList(Wire.header(active.getHeader()), List.of()));
                for (AlarmMember alarm : active.getAlarmsList()) {
                    cleared = cleared.thenCombine(disarm(alarm), AlarmList::with);
                }
                return cleared;
            });
        }

        private CompletableFuture<AlarmList> disarm(AlarmMember alarm) {
            AlarmRequest request = AlarmRequest.newBuilder()
                    .setAction(AlarmAction.DEACTIVATE)
                    .setMemberID(alarm.getMemberID())
                    .setAlarm(alarm.getAlarm())
                    .build();
            return calls.write(MaintenanceGrpc.getAlarmMethod(), request, AlarmList::of);
        }

        /** See {@link Maintenance#beginCheck()}. */
        public CompletableFuture<Long> beginCheck() {
            // Beginning a check twice does no harm, so the call is retried like a read.
            return calls.read(
                    AdminGrpc.getBeginCheckMethod(),
                    BeginCheckRequest.getDefaultInstance(),
                    BeginCheckResponse::getIndex);
        }

        /** See {@link Maintenance#describeCheck()}. */
        public CompletableFuture<FullCheck> describeCheck() {
            return calls.read(
                    AdminGrpc.getDescribeCheckMethod(), DescribeCheckRequest.getDefaultInstance(), FullCheck::of);
        }

        /** See {@link Maintenance#planUpgrade()}. */
        public CompletableFuture<Upgrade> planUpgrade() {
            FinalizeUpgradeRequest request =
                    FinalizeUpgradeRequest.newBuilder().setPlan(true).build();
            return calls.read(AdminGrpc.getFinalizeUpgradeMethod(), request, Upgrade::of);
        }

        /** See {@link Maintenance#finalizeUpgrade()}. */
        public CompletableFuture<Upgrade> finalizeUpgrade() {
            return calls.write(
                    AdminGrpc.getFinalizeUpgradeMethod(), FinalizeUpgradeRequest.getDefaultInstance(), Upgrade::of);
        }

        /** See {@link Maintenance#defragment(String, Duration)}. */
        public CompletableFuture<Header> defragment(String endpoint, Duration timeout) {
            return calls.at(
                    endpoint,
                    MaintenanceGrpc.getDefragmentMethod(),
                    DefragmentRequest.getDefaultInstance(),
                    true,
                    timeout,
                    r -> Wire.header(r.getHeader()));
        }
    }
}
