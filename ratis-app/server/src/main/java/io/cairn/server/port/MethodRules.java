package io.cairn.server.port;

import static io.cairn.server.port.MethodRules.Rule.ADMIN;
import static io.cairn.server.port.MethodRules.Rule.BACKUP;
import static io.cairn.server.port.MethodRules.Rule.HANDLER;
import static io.cairn.server.port.MethodRules.Rule.OPTIONAL_TOKEN;
import static io.cairn.server.port.MethodRules.Rule.PUBLIC;
import static io.cairn.server.port.MethodRules.Rule.USER;
import static java.util.Map.entry;

import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.TrafficGrpc;
import io.cairn.api.batch.BatchGrpc;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.election.ElectionGrpc;
import io.cairn.api.etcd.lock.LockGrpc;
import io.cairn.api.health.HealthGrpc;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.machine.MachineAdminGrpc;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.session.SessionGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Defines who may call each method while authentication is on. The server does not start if a method has no rule. */
final class MethodRules {
    /** The requirement that a caller must meet before its request is read. */
    enum Rule {
        /** Anyone may call the method, and the token is ignored. */
        PUBLIC,
        /** Anyone may call the method, but a token must be valid if present. */
        OPTIONAL_TOKEN,
        /**
         * The method's handler checks the permission. Either the permission depends on the request, or the request must
         * be validated before it is authorized.
         */
        HANDLER,
        /** An authenticated user. The handler may require more. */
        USER,
        /** The root role, or the role for backups. */
        BACKUP,
        /** The root role. */
        ADMIN
    }

    private static final Map<String, Rule> RULES = Stream.of(
                    keys(),
                    logs(),
                    leases(),
                    lockAndElection(),
                    cluster(),
                    maintenance(),
                    auth(),
                    own(),
                    traffic(),
                    machineAdmin())
            .flatMap(rules -> rules.entrySet().stream())
            .collect(Collectors.toUnmodifiableMap(rule -> rule.getKey().getFullMethodName(), Map.Entry::getValue));

    /** The methods that diagnose an outage, or end a stall of the state machine. They return no keys or values. */
    private static final Set<String> FOR_OUTAGES = Stream.of(
                    AuthGrpc.getAuthStatusMethod(),
                    ClusterGrpc.getMemberListMethod(),
                    MaintenanceGrpc.getStatusMethod(),
                    MaintenanceGrpc.getAlarmMethod(),
                    MaintenanceGrpc.getHashMethod(),
                    MaintenanceGrpc.getHashKVMethod(),
                    AdminGrpc.getStatusMethod(),
                    AdminGrpc.getListSnapshotsMethod(),
                    AdminGrpc.getExplainRaftLogMethod(),
                    AdminGrpc.getListStandingsMethod(),
                    AdminGrpc.getPlanMemberChangeMethod(),
                    AdminGrpc.getProbePeersMethod(),
                    AdminGrpc.getDescribeCheckMethod(),
                    MachineAdminGrpc.getStatusMethod(),
                    MachineAdminGrpc.getSkipMethod())
            .map(MethodDescriptor::getFullMethodName)
            .collect(Collectors.toUnmodifiableSet());

    private MethodRules() {}

    /** Returns whether the method accepts a login that no leader has confirmed. Its rule applies as well. */
    static boolean isForOutages(MethodDescriptor<?, ?> method) {
        return FOR_OUTAGES.contains(method.getFullMethodName());
    }

    /** Returns null if the method has no rule. */
    static @Nullable Rule of(MethodDescriptor<?, ?> method) {
        return RULES.get(method.getFullMethodName());
    }

    /** Throws if a method has no rule, so that none can be forgotten. */
    static void requireAll(ServerServiceDefinition service) {
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            if (of(method.getMethodDescriptor()) == null) {
                throw new IllegalStateException("no authorization rule for "
                        + method.getMethodDescriptor().getFullMethodName());
            }
        }
    }

    private static Map<MethodDescriptor<?, ?>, Rule> keys() {
        return Map.ofEntries(
                entry(KVGrpc.getRangeMethod(), HANDLER),
                entry(KVGrpc.getRangeStreamMethod(), HANDLER),
                entry(KVGrpc.getPutMethod(), HANDLER),
                entry(KVGrpc.getDeleteRangeMethod(), HANDLER),
                entry(KVGrpc.getTxnMethod(), HANDLER),
                entry(KVGrpc.getCompactMethod(), ADMIN),
                entry(SessionGrpc.getOpenMethod(), USER),
                entry(SessionGrpc.getPutMethod(), HANDLER),
                entry(SessionGrpc.getDeleteRangeMethod(), HANDLER),
                entry(SessionGrpc.getTxnMethod(), HANDLER),
                entry(BatchGrpc.getWriteMethod(), HANDLER),
                entry(BatchGrpc.getReadMethod(), HANDLER),
                entry(MachineGrpc.getSubmitMethod(), HANDLER),
                entry(MachineGrpc.getSubmitStreamMethod(), HANDLER),
                entry(MachineGrpc.getSubmitAllMethod(), HANDLER),
                entry(MachineGrpc.getQueryMethod(), HANDLER),
                entry(WatchGrpc.getWatchMethod(), HANDLER));
    }

    private static Map<MethodDescriptor<?, ?>, Rule> logs() {
        return LogGrpc.getServiceDescriptor().getMethods().stream()
                .collect(Collectors.toMap(method -> method, method -> HANDLER));
    }

    private static Map<MethodDescriptor<?, ?>, Rule> leases() {
        return Map.ofEntries(
                entry(LeaseGrpc.getLeaseGrantMethod(), USER),
                entry(LeaseGrpc.getLeaseRevokeMethod(), USER),
                entry(LeaseGrpc.getLeaseKeepAliveMethod(), USER),
                entry(LeaseGrpc.getLeaseTimeToLiveMethod(), USER),
                entry(LeaseGrpc.getLeaseLeasesMethod(), USER));
    }

    /** Locks and elections require the same permissions as the underlying key and lease requests. */
    private static Map<MethodDescriptor<?, ?>, Rule> lockAndElection() {
        return Map.ofEntries(
                entry(LockGrpc.getLockMethod(), HANDLER),
                entry(LockGrpc.getUnlockMethod(), HANDLER),
                entry(ElectionGrpc.getCampaignMethod(), HANDLER),
                entry(ElectionGrpc.getProclaimMethod(), HANDLER),
                entry(ElectionGrpc.getLeaderMethod(), HANDLER),
                entry(ElectionGrpc.getObserveMethod(), HANDLER),
                entry(ElectionGrpc.getResignMethod(), HANDLER));
    }

    private static Map<MethodDescriptor<?, ?>, Rule> cluster() {
        return Map.ofEntries(
                entry(ClusterGrpc.getMemberListMethod(), USER),
                entry(ClusterGrpc.getMemberAddMethod(), HANDLER),
                entry(ClusterGrpc.getMemberRemoveMethod(), ADMIN),
                entry(ClusterGrpc.getMemberUpdateMethod(), ADMIN),
                entry(ClusterGrpc.getMemberPromoteMethod(), ADMIN));
    }

    private static Map<MethodDescriptor<?, ?>, Rule> maintenance() {
        return Map.ofEntries(
                entry(MaintenanceGrpc.getStatusMethod(), USER),
                entry(MaintenanceGrpc.getAlarmMethod(), USER),
                entry(MaintenanceGrpc.getDefragmentMethod(), ADMIN),
                entry(MaintenanceGrpc.getHashMethod(), ADMIN),
                entry(MaintenanceGrpc.getHashKVMethod(), ADMIN),
                entry(MaintenanceGrpc.getSnapshotMethod(), BACKUP),
                entry(MaintenanceGrpc.getMoveLeaderMethod(), ADMIN),
                entry(MaintenanceGrpc.getDowngradeMethod(), ADMIN),
                entry(HealthGrpc.getCheckMethod(), PUBLIC),
                entry(HealthGrpc.getWatchMethod(), PUBLIC));
    }

    private static Map<MethodDescriptor<?, ?>, Rule> auth() {
        return Map.ofEntries(
                // Clients send their old token when they log in again.
                entry(AuthGrpc.getAuthenticateMethod(), PUBLIC),
                entry(AuthGrpc.getAuthStatusMethod(), OPTIONAL_TOKEN),
                entry(AuthGrpc.getAuthEnableMethod(), ADMIN),
                entry(AuthGrpc.getAuthDisableMethod(), ADMIN),
                entry(AuthGrpc.getUserGetMethod(), USER),
                entry(AuthGrpc.getUserListMethod(), ADMIN),
                entry(AuthGrpc.getUserAddMethod(), ADMIN),
                entry(AuthGrpc.getUserDeleteMethod(), ADMIN),
                entry(AuthGrpc.getUserChangePasswordMethod(), ADMIN),
                entry(AuthGrpc.getUserGrantRoleMethod(), ADMIN),
                entry(AuthGrpc.getUserRevokeRoleMethod(), ADMIN),
                entry(AuthGrpc.getRoleGetMethod(), USER),
                entry(AuthGrpc.getRoleListMethod(), ADMIN),
                entry(AuthGrpc.getRoleAddMethod(), ADMIN),
                entry(AuthGrpc.getRoleDeleteMethod(), ADMIN),
                entry(AuthGrpc.getRoleGrantPermissionMethod(), ADMIN),
                entry(AuthGrpc.getRoleRevokePermissionMethod(), ADMIN));
    }

    /**
     * Most traffic methods require the root role, because they reveal the keys, names and addresses of all users. The
     * others show only how fast revisions rise, which any user can see anyway.
     */
    private static Map<MethodDescriptor<?, ?>, Rule> traffic() {
        return Map.ofEntries(
                entry(TrafficGrpc.getTopMethod(), ADMIN),
                entry(TrafficGrpc.getRequestLogMethod(), ADMIN),
                entry(TrafficGrpc.getHistoryMethod(), ADMIN),
                entry(TrafficGrpc.getAuthorsMethod(), ADMIN),
                entry(TrafficGrpc.getRevisionAtMethod(), USER),
                entry(TrafficGrpc.getTimesOfMethod(), USER));
    }

    private static Map<MethodDescriptor<?, ?>, Rule> machineAdmin() {
        return MachineAdminGrpc.getServiceDescriptor().getMethods().stream()
                .collect(Collectors.toMap(method -> method, method -> ADMIN));
    }

    /** Reading a backup or the Raft log needs its own role or root, because both contain all keys and password hashes. */
    private static Map<MethodDescriptor<?, ?>, Rule> own() {
        return Map.ofEntries(
                entry(AdminGrpc.getStatusMethod(), USER),
                entry(AdminGrpc.getListSnapshotsMethod(), USER),
                entry(AdminGrpc.getExplainRaftLogMethod(), USER),
                entry(AdminGrpc.getListStandingsMethod(), USER),
                entry(AdminGrpc.getPlanMemberChangeMethod(), USER),
                entry(AdminGrpc.getProbePeersMethod(), USER),
                entry(AdminGrpc.getCreateSnapshotMethod(), ADMIN),
                entry(AdminGrpc.getPurgeMethod(), ADMIN),
                entry(AdminGrpc.getReplaceMemberMethod(), ADMIN),
                entry(AdminGrpc.getSetSpareMethod(), ADMIN),
                entry(AdminGrpc.getSetMaintenanceMethod(), ADMIN),
                entry(AdminGrpc.getFinalizeUpgradeMethod(), ADMIN),
                entry(AdminGrpc.getBeginCheckMethod(), ADMIN),
                entry(AdminGrpc.getDescribeCheckMethod(), ADMIN),
                entry(AdminGrpc.getSaveBackupMethod(), BACKUP),
                entry(AdminGrpc.getReadEntriesMethod(), BACKUP),
                entry(AdminGrpc.getDescribeOverdueMethod(), ADMIN),
                entry(AdminGrpc.getReleaseOverdueMethod(), ADMIN),
                entry(AdminGrpc.getIdempotencyKeysMethod(), ADMIN),
                entry(AdminGrpc.getNoteBackupMethod(), BACKUP));
    }
}
