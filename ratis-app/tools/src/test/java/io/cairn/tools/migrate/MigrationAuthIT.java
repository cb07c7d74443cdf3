package io.cairn.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleListRequest;
import io.cairn.api.etcd.AuthRoleListResponse;
import io.cairn.api.etcd.AuthStatusRequest;
import io.cairn.api.etcd.AuthStatusResponse;
import io.cairn.api.etcd.AuthUserListRequest;
import io.cairn.api.etcd.AuthUserListResponse;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseLeasesResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.client.CairnClient;
import io.cairn.testkit.Ports;
import io.cairn.tools.Retry;
import io.cairn.tools.ToolException;
import io.cairn.tools.migrate.Migration.Uncopied;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Migrates between two fake clusters that are empty and have the same auth revision. */
class MigrationAuthIT {
    private final List<Server> servers = new ArrayList<>();
    private final List<Boolean> reported = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void shouldNotAdviseToSwitchIfOnlyOneClusterHasAuthentication(boolean inOld, boolean inNew) throws Exception {
        ToolException failure = assertThrows(ToolException.class, () -> migrate(inOld, inNew, Set.of(Uncopied.LOGS)));
        assertTrue(failure.getMessage().startsWith("do not switch the clients: users"), failure.getMessage());
        assertEquals(List.of(), reported);

        migrate(inOld, inNew, Set.of(Uncopied.USERS));
        assertEquals(List.of(true), reported);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void shouldFinishIfAuthenticationIsTheSame(boolean enabled) throws Exception {
        migrate(enabled, enabled, Set.of());
        assertEquals(List.of(false), reported);
    }

    private void migrate(boolean inOld, boolean inNew, Set<Uncopied> ignored) throws Exception {
        Migration.Listener listener = new Migration.Listener() {
            @Override
            public void at(long revision, long behind) {}

            @Override
            public void done(Migration.Outcome outcome) {
                reported.add(outcome.usersChanged());
            }
        };
        try (CairnClient source = cluster(1, inOld);
                CairnClient target = cluster(2, inNew)) {
            MigrationEndpoints clusters = new MigrationEndpoints(source, target, new Retry(reason -> {}));
            new Migration(clusters, Duration.ofMillis(1), Duration.ZERO, ignored, listener).run();
        }
    }

    private CairnClient cluster(long id, boolean authEnabled) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", Ports.free()))
                .addService(KVGrpc.bindService(new EmptyCluster(id, authEnabled)))
                .addService(AuthGrpc.bindService(new EmptyCluster(id, authEnabled)))
                .addService(LeaseGrpc.bindService(new EmptyCluster(id, authEnabled)))
                .addService(WatchGrpc.bindService(new EmptyCluster(id, authEnabled)))
                .build()
                .start();
        servers.add(server);
        return CairnClient.connect("127.0.0.1:" + server.getPort());
    }

    private record EmptyCluster(long id, boolean authEnabled)
            implements KVGrpc.AsyncService, AuthGrpc.AsyncService, LeaseGrpc.AsyncService, WatchGrpc.AsyncService {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> reply) {
            RangeResponse.Builder range = RangeResponse.newBuilder();
            range.getHeaderBuilder().setClusterId(id).setRevision(1);
            send(reply, range.build());
        }

        @Override
        public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> reply) {
            AuthStatusResponse.Builder status = AuthStatusResponse.newBuilder();
            send(reply, status.setEnabled(authEnabled).setAuthRevision(3).build());
        }

        @Override
        public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> reply) {
            send(reply, AuthUserListResponse.getDefaultInstance());
        }

        @Override
        public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> reply) {
            send(reply, AuthRoleListResponse.getDefaultInstance());
        }

        @Override
        public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> reply) {
            send(reply, LeaseLeasesResponse.getDefaultInstance());
        }

        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> reply) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    if (request.hasCreateRequest()) {
                        WatchResponse.Builder created = WatchResponse.newBuilder();
                        created.setWatchId(request.getCreateRequest().getWatchId());
                        reply.onNext(created.setCreated(true).build());
                    }
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }

        private static <T> void send(StreamObserver<T> reply, T response) {
            reply.onNext(response);
            reply.onCompleted();
        }
    }
}
