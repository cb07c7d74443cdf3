package io.cairn.conformance;

import static io.cairn.testkit.Await.result;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmType;
import io.cairn.testkit.Await;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Cluster;
import io.etcd.jetcd.Maintenance;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.cluster.Member;
import io.etcd.jetcd.maintenance.AlarmMember;
import io.etcd.jetcd.maintenance.SnapshotResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** jetcd's admin APIs against three Cairn peers: maintenance, members, users and roles. */
@Tag("slow")
class JetcdAdminIT {
    private static final int SHA_256_BYTES = 32;

    @TempDir
    static Path directory;

    private static CairnPeers cairn;
    private static Client client;

    @BeforeAll
    static void start() {
        cairn = new CairnPeers(3, directory);
        client = client(cairn.endpoints());
    }

    private static Client as(String user, String password) {
        return Client.builder()
                .endpoints(cairn.endpoints().stream().map(JetcdAdminIT::url).toArray(String[]::new))
                .user(bytes(user))
                .password(bytes(password))
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        cairn.close();
    }

    private static Client client(List<ComparedServer> endpoints) {
        return Client.builder()
                .endpoints(endpoints.stream().map(JetcdAdminIT::url).toArray(String[]::new))
                .build();
    }

    private static String url(ComparedServer endpoint) {
        return "http://" + endpoint.address();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static void fails(CompletableFuture<?> future, String text) {
        ExecutionException failure = assertThrows(ExecutionException.class, () -> result(future));
        // jetcd passes some errors through and converts others to its own types.
        assertTrue(String.valueOf(failure.getCause().getMessage()).endsWith(text), failure::toString);
    }

    private static StatusResponse status(ComparedServer endpoint) throws Exception {
        return result(client.getMaintenanceClient().statusMember(url(endpoint)));
    }

    private static boolean leads(ComparedServer endpoint) throws Exception {
        StatusResponse status = status(endpoint);
        return status.getLeader() == status.getHeader().getMemberId();
    }

    private static ComparedServer peer(boolean leading) throws Exception {
        for (ComparedServer endpoint : cairn.endpoints()) {
            if (leads(endpoint) == leading) {
                return endpoint;
            }
        }
        throw new AssertionError("no peer with leading=" + leading + "\n" + cairn.tail());
    }

    @Test
    void shouldReportSizesAndDefragment() throws Exception {
        for (ComparedServer endpoint : cairn.endpoints()) {
            StatusResponse status = status(endpoint);
            assertTrue(status.getDbSizeInUse() > 0 && status.getDbSizeInUse() <= status.getDbSize());
            assertTrue(status.getRaftAppliedIndex() > 0 && status.getRaftAppliedIndex() <= status.getRaftIndex());
            assertTrue(status.getRaftTerm() > 0);
            assertFalse(status.isLearner());
            result(client.getMaintenanceClient().defragmentMember(url(endpoint)));
        }
        result(client.getKVClient().put(bytes("defragmented"), bytes("1")));
    }

    @Test
    void shouldListAndDisarmAlarms() throws Exception {
        Maintenance maintenance = client.getMaintenanceClient();
        assertEquals(List.of(), result(maintenance.listAlarms()).getAlarms());
        // jetcd has no call to raise an alarm.
        AlarmRequest raise = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(7)
                .setAlarm(AlarmType.NOSPACE)
                .build();
        assertEquals(Status.Code.OK, cairn.endpoint(2).call(raise).code());
        List<AlarmMember> alarms = result(maintenance.listAlarms()).getAlarms();
        assertEquals(1, alarms.size());
        assertEquals(7, alarms.get(0).getMemberId());
        assertEquals(io.etcd.jetcd.maintenance.AlarmType.NOSPACE, alarms.get(0).getAlarmType());
        awaitErrors(true);
        fails(client.getKVClient().put(bytes("full"), bytes("1")), "etcdserver: mvcc: database space exceeded");
        assertEquals(
                1, result(maintenance.alarmDisarm(alarms.get(0))).getAlarms().size());
        assertEquals(List.of(), result(maintenance.listAlarms()).getAlarms());
        awaitErrors(false);
        result(client.getKVClient().put(bytes("full"), bytes("1")));
    }

    /** Waits for the status of every peer, because each peer rejects writes based on its local state. */
    private static void awaitErrors(boolean some) throws Exception {
        for (ComparedServer endpoint : cairn.endpoints()) {
            Await.passes(
                    () -> assertEquals(!some, status(endpoint).getErrorList().isEmpty(), endpoint.name()));
        }
    }

    /** Waits for every peer, because each peer lists the members from its local state. */
    private static void awaitMembers(int count) throws Exception {
        for (ComparedServer endpoint : cairn.endpoints()) {
            try (Client one = client(List.of(endpoint))) {
                Await.passes(() -> assertEquals(
                        count,
                        result(one.getClusterClient().listMember()).getMembers().size(),
                        endpoint.name()));
            }
        }
    }

    @Test
    void shouldStreamASnapshot() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        long size = result(client.getMaintenanceClient().snapshot(out));
        byte[] saved = out.toByteArray();
        assertEquals(size, saved.length);
        int payload = saved.length - SHA_256_BYTES;
        MessageDigest sha = MessageDigest.getInstance("SHA-256");
        sha.update(saved, 0, payload);
        assertArrayEquals(sha.digest(), Arrays.copyOfRange(saved, payload, saved.length));

        List<SnapshotResponse> chunks = new ArrayList<>();
        CompletableFuture<List<SnapshotResponse>> all = new CompletableFuture<>();
        client.getMaintenanceClient().snapshot(new StreamObserver<>() {
            @Override
            public void onNext(SnapshotResponse chunk) {
                chunks.add(chunk);
            }

            @Override
            public void onError(Throwable error) {
                all.completeExceptionally(error);
            }

            @Override
            public void onCompleted() {
                all.complete(chunks);
            }
        });
        List<SnapshotResponse> received = result(all);
        assertTrue(received.size() > 1);
        for (int i = 1; i < received.size() - 1; i++) {
            SnapshotResponse chunk = received.get(i);
            assertEquals(
                    received.get(i - 1).getRemainingBytes() - chunk.getBlob().size(), chunk.getRemainingBytes());
        }
        assertEquals(SHA_256_BYTES, received.get(received.size() - 1).getBlob().size());
        assertEquals(0, received.get(received.size() - 1).getRemainingBytes());
    }

    @Test
    void shouldMoveTheLeader() throws Exception {
        Await.passes(this::moveTheLeader);
    }

    private void moveTheLeader() throws Exception {
        ComparedServer leader = peer(true);
        ComparedServer follower = peer(false);
        long successor = status(follower).getHeader().getMemberId();
        try (Client toFollower = client(List.of(follower));
                Client toLeader = client(List.of(leader))) {
            fails(toFollower.getMaintenanceClient().moveLeader(successor), "etcdserver: not leader");
            fails(toLeader.getMaintenanceClient().moveLeader(31), "etcdserver: bad leader transferee");
            assertDoesNotThrow(() -> result(toLeader.getMaintenanceClient().moveLeader(successor)));
        }
        assertTrue(leads(follower), cairn::tail);
    }

    @Test
    void shouldAddUpdateAndRemoveAMember() throws Exception {
        Cluster cluster = client.getClusterClient();
        List<URI> urls = List.of(URI.create("http://127.0.0.1:1"));
        Member added = result(cluster.addMember(urls, true)).getMember();
        assertTrue(added.isLearner());
        assertEquals(urls, added.getPeerURIs());
        awaitMembers(4);
        fails(cluster.addMember(urls, true), "etcdserver: Peer URLs already exists");
        fails(
                cluster.addMember(List.of(URI.create("http://127.0.0.1:2")), true),
                "etcdserver: too many learner members in cluster");
        fails(
                cluster.promoteMember(added.getId()),
                "etcdserver: can only promote a learner member which is in sync with leader");
        List<URI> others = List.of(URI.create("http://127.0.0.1:3"));
        Member updated = result(cluster.updateMember(added.getId(), others)).getMembers().stream()
                .filter(m -> m.getId() == added.getId())
                .findFirst()
                .orElseThrow();
        assertEquals(others, updated.getPeerURIs());
        assertTrue(updated.isLearner());
        assertEquals(3, result(cluster.removeMember(added.getId())).getMembers().size());
        fails(cluster.removeMember(added.getId()), "etcdserver: member not found");
        fails(cluster.updateMember(added.getId(), urls), "etcdserver: member not found");
        fails(cluster.promoteMember(added.getId()), "etcdserver: member not found");
        awaitMembers(3);
    }

    @Test
    void shouldManageUsersAndRoles() throws Exception {
        Auth auth = client.getAuthClient();
        ByteSequence user = bytes("jane");
        ByteSequence role = bytes("reader");
        result(auth.userAdd(user, bytes("secret")));
        fails(auth.userAdd(user, bytes("secret")), "etcdserver: user name already exists");
        result(auth.roleAdd(role));
        fails(auth.roleAdd(role), "etcdserver: role name already exists");
        result(auth.roleGrantPermission(role, bytes("a"), bytes("c"), Permission.Type.READWRITE));
        List<Permission> permissions = result(auth.roleGet(role)).getPermissions();
        assertEquals(1, permissions.size());
        assertEquals(Permission.Type.READWRITE, permissions.get(0).getPermType());
        assertEquals(bytes("a"), permissions.get(0).getKey());
        assertEquals(bytes("c"), permissions.get(0).getRangeEnd());
        fails(auth.userGrantRole(user, bytes("none")), "etcdserver: role name not found");
        result(auth.userGrantRole(user, role));
        assertEquals(List.of("reader"), result(auth.userGet(user)).getRoles());
        assertEquals(List.of("jane"), result(auth.userList()).getUsers());
        assertEquals(List.of("reader"), result(auth.roleList()).getRoles());
        result(auth.userChangePassword(user, bytes("other")));
        result(auth.roleRevokePermission(role, bytes("a"), bytes("c")));
        fails(
                auth.roleRevokePermission(role, bytes("a"), bytes("c")),
                "etcdserver: permission is not granted to the role");
        assertEquals(List.of(), result(auth.roleGet(role)).getPermissions());
        result(auth.userRevokeRole(user, role));
        fails(auth.userRevokeRole(user, role), "etcdserver: role is not granted to the user");
        result(auth.roleDelete(role));
        result(auth.userDelete(user));
        fails(auth.userGet(user), "etcdserver: user name not found");
        assertEquals(List.of(), result(auth.userList()).getUsers());
    }

    /** Each peer checks credentials against the state that it has applied, and jetcd uses the peers round-robin. */
    private static void awaitOnAllPeers(boolean authentication) {
        for (ComparedServer endpoint : cairn.endpoints()) {
            try (Client anonymous = client(List.of(endpoint))) {
                Await.until(
                        "authentication is " + authentication + " on " + endpoint.address(),
                        () -> authentication
                                == result(anonymous
                                        .getKVClient()
                                        .get(bytes("1"))
                                        .handle((read, denied) -> denied != null)));
            }
        }
    }

    /** jetcd logs in automatically, and again when its token becomes invalid. */
    @Test
    void shouldLogIn() throws Exception {
        Auth auth = client.getAuthClient();
        ByteSequence root = bytes("root");
        fails(auth.authEnable(), "etcdserver: root user does not exist");
        result(auth.userAdd(root, bytes("secret")));
        result(auth.userGrantRole(root, root));
        result(auth.userAdd(bytes("jane"), bytes("hers")));
        result(auth.roleAdd(bytes("janes")));
        result(auth.roleGrantPermission(bytes("janes"), bytes("jane/"), bytes("jane0"), Permission.Type.READWRITE));
        result(auth.userGrantRole(bytes("jane"), bytes("janes")));
        result(auth.authEnable());
        awaitOnAllPeers(true);
        try (Client admin = as("root", "secret");
                Client jane = as("jane", "hers")) {
            result(jane.getKVClient().put(bytes("jane/1"), bytes("1")));
            fails(jane.getKVClient().put(bytes("1"), bytes("1")), "etcdserver: permission denied");
            result(admin.getAuthClient().authDisable());
            awaitOnAllPeers(false);
            fails(client.getAuthClient().userGet(bytes("nobody")), "etcdserver: user name not found");
            result(auth.authEnable());
            awaitOnAllPeers(true);
            result(jane.getKVClient().put(bytes("jane/1"), bytes("2")));
        }
        // Disabling authentication invalidates tokens. jetcd renews them for KV requests, but not for user requests.
        try (Client admin = as("root", "secret")) {
            result(admin.getAuthClient().authDisable());
            awaitOnAllPeers(false);
        }
        result(auth.userDelete(root));
        result(auth.userDelete(bytes("jane")));
        result(auth.roleDelete(bytes("janes")));
    }
}
