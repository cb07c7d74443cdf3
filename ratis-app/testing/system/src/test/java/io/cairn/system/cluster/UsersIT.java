package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleGrantPermissionRequest;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserChangePasswordRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.AuthUserRevokeRoleRequest;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.HashRequest;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.Permission;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Users and roles change while peers are down; afterwards all peers authorize alike and accept the same tokens. */
@Tag("slow")
class UsersIT {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldAuthorizeIdenticallyOnPeersThatWereDown() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> followers = cluster.others(leader);
        PeerProcess away = followers.get(0);
        PeerProcess other = followers.get(1);
        setUp(leader);
        String root = logIn(leader, "root", "r");
        String eve = logIn(other, "eve", "e");
        cluster.peers().forEach(peer -> put(peer, eve, "e/1"));

        away.kill();
        AuthGrpc.AuthBlockingStub users =
                as(AuthGrpc.newBlockingStub(other.client().channel()), root);
        users.userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                .setName("eve")
                .setRole("e")
                .build());
        for (PeerProcess peer : List.of(leader, other)) {
            assertEquals(Status.Code.PERMISSION_DENIED, refusal(peer, eve, "e/1"));
        }
        away.start();
        away.awaitReady();
        assertEquals(Status.Code.PERMISSION_DENIED, refusal(away, eve, "e/1"));
        put(away, root, "a");

        leader.kill();
        put(other, root, "b");
        users.userGrantRole(grant("eve", "e"));
        put(away, eve, "e/2");
        users.userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                .setName("eve")
                .setPassword("next")
                .build());
        assertEquals(Status.Code.UNAUTHENTICATED, refusal(away, eve, "e/2"));
        leader.start();
        leader.awaitReady();
        assertEquals(Status.Code.UNAUTHENTICATED, refusal(leader, eve, "e/2"));
        put(leader, logIn(away, "eve", "next"), "e/3");

        Await.until("the same state on all peers", () -> hashes(cluster, root).size() == 1);
    }

    private static void setUp(PeerProcess peer) {
        AuthGrpc.AuthBlockingStub users = AuthGrpc.newBlockingStub(peer.client().channel());
        users.userAdd(
                AuthUserAddRequest.newBuilder().setName("root").setPassword("r").build());
        users.userGrantRole(grant("root", "root"));
        users.userAdd(
                AuthUserAddRequest.newBuilder().setName("eve").setPassword("e").build());
        users.roleAdd(AuthRoleAddRequest.newBuilder().setName("e").build());
        users.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("e")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(ByteString.copyFromUtf8("e/"))
                        .setRangeEnd(ByteString.copyFromUtf8("e0")))
                .build());
        users.userGrantRole(grant("eve", "e"));
        users.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static AuthUserGrantRoleRequest grant(String user, String role) {
        return AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    }

    private static String logIn(PeerProcess peer, String user, String password) {
        return AuthGrpc.newBlockingStub(peer.client().channel())
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build())
                .getToken();
    }

    private static <S extends AbstractStub<S>> S as(S stub, String token) {
        Metadata headers = new Metadata();
        headers.put(TOKEN, token);
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Retries while there is no leader: elections are not under test. */
    private static void put(PeerProcess peer, String token, String key) {
        Await.until("a put of " + key + " by " + peer.name(), () -> code(peer, token, key) == Status.Code.OK);
    }

    private static Status.Code refusal(PeerProcess peer, String token, String key) {
        Await.until(
                "a response from " + peer.name(),
                () -> !Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED)
                        .contains(code(peer, token, key)));
        return code(peer, token, key);
    }

    private static Status.Code code(PeerProcess peer, String token, String key) {
        try {
            as(peer.client().kv(), token).put(EtcdClient.request(key, "v"));
            return Status.Code.OK;
        } catch (StatusRuntimeException refused) {
            return refused.getStatus().getCode();
        }
    }

    private static Set<Integer> hashes(Cluster cluster, String root) {
        return cluster.peers().stream()
                .map(peer -> as(MaintenanceGrpc.newBlockingStub(peer.client().channel()), root)
                        .withDeadlineAfter(EtcdClient.CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .hash(HashRequest.getDefaultInstance())
                        .getHash())
                .collect(Collectors.toSet());
    }
}
