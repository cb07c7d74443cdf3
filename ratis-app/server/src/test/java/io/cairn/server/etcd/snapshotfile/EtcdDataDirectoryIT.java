package io.cairn.server.etcd.snapshotfile;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleListRequest;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.RealEtcd;
import io.cairn.testkit.RequiresEtcd;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@RequiresEtcd
class EtcdDataDirectoryIT {
    private static final String RELEASES = "io.cairn.testkit.RealEtcd#releases";
    private static final String QUICK = "--election-timeout=100";
    private static final String HEARTBEAT = "--heartbeat-interval=10";
    private static final long LEASE = 7;

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource(RELEASES)
    void shouldRejectAnEtcdThatRunsOrWasKilledWithUnsavedWrites(Path release) {
        try (RealEtcd etcd = new RealEtcd(release, directory, QUICK, HEARTBEAT, "--backend-batch-interval=1h");
                EtcdClient client = new EtcdClient(etcd.address())) {
            client.put("only-logged", "yes");
            assertRejected("an etcd is running", "");
        }
        assertRejected("could lose writes: its write-ahead log has entries", "");
    }

    /** etcd 3.4 does not update its database for requests that change no key. */
    @ParameterizedTest
    @MethodSource(RELEASES)
    void shouldAcceptAStoppedEtcdWhoseLastRequestsChangedNoKey(Path release) throws IOException {
        run(release, client -> {
            fill(client);
            changeNoKey(client);
            grant(client, LEASE + 1);
            grant(client, LEASE + 2);
            revoke(client, LEASE + 2);
        });
        directory().completeDatabase(warnings::add);
        run(release, client -> {});
        directory().completeDatabase(warnings::add);
        assertEquals(List.of(), warnings);
    }

    /** Combines an older database file with the current WAL, which is the state that a killed etcd leaves. */
    @ParameterizedTest
    @MethodSource(RELEASES)
    void shouldDetectEachKindOfUnsavedChange(Path release) throws IOException {
        List<Consumer<EtcdClient>> changes = List.of(
                client -> client.kv().deleteRange(delete("a", "")),
                client -> client.kv().deleteRange(delete("0", "\0")),
                client -> client.kv().txn(putIf(version("leased", 1))),
                client -> grant(client, LEASE + 1),
                client -> revoke(client, LEASE),
                client -> AuthGrpc.newBlockingStub(client.channel())
                        .roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build()));
        Path database = directory.resolve("etcd/member/snap/db");
        for (Consumer<EtcdClient> change : changes) {
            run(release, EtcdDataDirectoryIT::fill);
            Path earlier = Files.copy(database, directory.resolve("earlier"));
            run(release, change);
            Files.move(earlier, database, StandardCopyOption.REPLACE_EXISTING);
            assertRejected("could lose writes", "change " + changes.indexOf(change));
            Files.move(directory.resolve("etcd"), directory.resolve("done-" + changes.indexOf(change)));
        }
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void shouldWarnOfKeysOfTheV2Api(Path release) throws Exception {
        assumeTrue(release.toString().matches(".*/3\\.[45]/etcd"), "later releases have no v2 API");
        try (RealEtcd etcd = new RealEtcd(release, directory, QUICK, HEARTBEAT, "--enable-v2", "--snapshot-count=2");
                EtcdClient client = new EtcdClient(etcd.address())) {
            HttpRequest put = HttpRequest.newBuilder(URI.create(etcd.address().clientUrl() + "/v2/keys/old?value=1"))
                    .PUT(HttpRequest.BodyPublishers.noBody())
                    .build();
            assertEquals(
                    201,
                    HttpClient.newHttpClient()
                            .send(put, BodyHandlers.discarding())
                            .statusCode());
            fill(client);
            etcd.stop();
        }
        directory().completeDatabase(warnings::add);
        assertTrue(warnings.get(0).contains("such as /old, are not imported"), warnings::toString);
        assertEquals("/old", V2Keys.in(directory.resolve("etcd/member/snap")).orElseThrow(), "once the log is purged");
    }

    private void run(Path release, Consumer<EtcdClient> requests) {
        try (RealEtcd etcd = new RealEtcd(release, directory, QUICK, HEARTBEAT)) {
            try (EtcdClient client = new EtcdClient(etcd.address())) {
                requests.accept(client);
            }
            etcd.stop();
        }
    }

    private static void fill(EtcdClient client) {
        grant(client, LEASE);
        client.put("a", "1");
        client.put("gone", "1");
        client.kv().deleteRange(delete("gone", ""));
        client.kv()
                .put(EtcdClient.request("leased", "1").toBuilder()
                        .setLease(LEASE)
                        .build());
    }

    private static void changeNoKey(EtcdClient client) {
        client.kv().deleteRange(delete("gone", ""));
        client.kv().deleteRange(delete("b", "h"));
        Compare.Builder value = Compare.newBuilder()
                .setTarget(Compare.CompareTarget.VALUE)
                .setKey(copyFromUtf8("a"))
                .setValue(copyFromUtf8("2"));
        for (Compare.Builder failing : List.of(version("a", 0), version("gone", 1), value)) {
            assertFalse(client.kv().txn(putIf(failing)).getSucceeded());
        }
        assertThrows(
                StatusRuntimeException.class,
                () -> client.kv()
                        .put(EtcdClient.request("a", "2").toBuilder()
                                .setLease(-LEASE)
                                .build()));
        client.kv().compact(CompactionRequest.newBuilder().setRevision(2).build());
        AuthGrpc.newBlockingStub(client.channel()).roleList(AuthRoleListRequest.getDefaultInstance());
    }

    private static DeleteRangeRequest delete(String key, String end) {
        return DeleteRangeRequest.newBuilder()
                .setKey(copyFromUtf8(key))
                .setRangeEnd(copyFromUtf8(end))
                .build();
    }

    private static Compare.Builder version(String key, long version) {
        return Compare.newBuilder().setKey(copyFromUtf8(key)).setVersion(version);
    }

    private static TxnRequest putIf(Compare.Builder condition) {
        return TxnRequest.newBuilder()
                .addCompare(condition)
                .addSuccess(RequestOp.newBuilder().setRequestPut(EtcdClient.request("a", "3")))
                .build();
    }

    private static void grant(EtcdClient client, long id) {
        LeaseGrpc.newBlockingStub(client.channel())
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build());
    }

    private static void revoke(EtcdClient client, long id) {
        LeaseGrpc.newBlockingStub(client.channel())
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private EtcdDataDirectory directory() {
        return new EtcdDataDirectory(directory.resolve("etcd"));
    }

    private void assertRejected(String reason, String what) {
        String message = assertThrows(IOException.class, () -> directory().completeDatabase(warnings::add), what)
                .getMessage();
        assertTrue(message.contains(reason), message);
    }
}
