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

/**
 * Manages alarms, defragmentation, data checks, upgrades and the retention of idempotency keys. Methods block and
 * report failures as described in {@link io.cairn.client.Kv}. Thread-safe.
 *
 * <pre>{@code
 * if (client.maintenance().planUpgrade().obstacles().isEmpty()) {
 *     client.maintenance().finalizeUpgrade();
 * }
 * }</pre>
 */
public final class Maintenance {
    private final Async async;

    /** Internal constructor that is not part of the API. Use {@link io.cairn.client.CairnClient#maintenance()}. */
    public Maintenance(Calls calls) {
        this.async = new Async(calls);
    }

    /**
     * An alarm, which restricts the requests that the cluster accepts.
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
     * The result of finalizing an upgrade, or of a dry run.
     *
     * @param before the versions before finalizing
     * @param after the versions after finalizing, which equal {@code before} if there is nothing to upgrade
     * @param obstacles one sentence for each member that blocks the upgrade
     * @param warnings one sentence for each problem that does not block the upgrade, such as a backup schedule on an older release; only a dry run reports them
     */
    public record Upgrade(VersionInfo before, VersionInfo after, List<String> obstacles, List<String> warnings) {
        public Upgrade {
            obstacles = List.copyOf(obstacles);
            warnings = List.copyOf(warnings);
        }

        static Upgrade of(FinalizeUpgradeResponse wire) {
            return new Upgrade(
                    VersionInfo.of(wire.getBefore()),
                    VersionInfo.of(wire.getAfter()),
                    wire.getObstaclesList(),
                    wire.getWarningsList());
        }
    }

    /**
     * The retention and size of the idempotency keys of all users.
     *
     * @param retention the minimum time for which the cluster remembers a key
     * @param bytes the space that the keys and their results count against the quota
     */
    @Preview
    public record IdempotencyKeys(Duration retention, long bytes) {}

    /** Returns the retention and size of the idempotency keys. Requires the root role. */
    @Preview
    public IdempotencyKeys idempotencyKeys() {
        return idempotencyKeys(IdempotencyKeysRequest.newBuilder());
    }

    /**
     * Sets how long the cluster remembers idempotency keys. The cluster removes older keys in the background, which
     * frees their space. A write that is repeated with a removed key is applied again. This method works even while the
     * quota is full, and requires the root role.
     *
     * @param retention from one second to 24 hours. The default is 24 hours.
     */
    @Preview
    public IdempotencyKeys retainIdempotencyKeys(Duration retention) {
        return idempotencyKeys(IdempotencyKeysRequest.newBuilder().setRetentionMs(retention.toMillis()));
    }

    /**
     * Sends a request that reads or sets the retention. Setting the retention twice does no harm, so the request is
     * retried like a read.
     */
    private IdempotencyKeys idempotencyKeys(IdempotencyKeysRequest.Builder request) {
        return Calls.await(async.calls.read(
                AdminGrpc.getIdempotencyKeysMethod(),
                request.build(),
                keys -> new IdempotencyKeys(Duration.ofMillis(keys.getRetentionMs()), keys.getBytes())));
    }

    /** Returns the asynchronous view of this API, whose methods return futures. */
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

    /** Releases the disk space of deleted data to the file system. This affects only the peer at {@code endpoint}. */
    public Header defragment(String endpoint, Duration timeout) {
        return Calls.await(async.defragment(endpoint, timeout));
    }

    /** Starts a {@link FullCheck}, which supersedes any running check, and returns the new check's Raft log index. */
    public long beginCheck() {
        return Calls.await(async.beginCheck());
    }

    /** Returns the newest check known to the responding peer. This method works without a leader. */
    public FullCheck describeCheck() {
        return Calls.await(async.describeCheck());
    }

    /**
     * Performs a dry run of {@link #finalizeUpgrade}, and reports what it would change and which members block the
     * upgrade.
     */
    public Upgrade planUpgrade() {
        return Calls.await(async.planUpgrade());
    }

    /**
     * Raises the cluster version and the state machine's version to the highest versions that all members support.
     * Afterwards, peers cannot be rolled back to older builds or to older versions of the state machine. This method is
     * idempotent. It fails with {@code FAILED_PRECONDITION} if a member blocks the upgrade.
     */
    public Upgrade finalizeUpgrade() {
        return Calls.await(async.finalizeUpgrade());
    }

    /**
     * The asynchronous variant of {@link Maintenance}. Its futures follow the contract of
     * {@link io.cairn.client.Kv.Async}.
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
