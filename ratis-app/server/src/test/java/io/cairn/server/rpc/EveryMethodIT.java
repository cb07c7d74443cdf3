package io.cairn.server.rpc;

import static io.cairn.server.rpc.TestServer.wire;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.Role;
import io.cairn.api.batch.BatchGrpc;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.election.ElectionGrpc;
import io.cairn.api.etcd.lock.LockGrpc;
import io.cairn.api.health.HealthGrpc;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.consensus.UnavailableException;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Properties that hold for every method of every service. */
class EveryMethodIT {
    /** A field that claims to be longer than the message is. */
    private static final byte[] MALFORMED = {10, 50};

    private static final Set<String> FOR_LEARNERS = Set.of("Status", "Snapshot", "Authenticate");

    private TestServer server;

    @BeforeEach
    void start() {
        server = new TestServer();
    }

    @AfterEach
    void stop() {
        server.close();
        assertTrue(server.stops.isEmpty());
    }

    static Stream<MethodDescriptor<?, ?>> methods() {
        return Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        LogGrpc.getServiceDescriptor(),
                        MachineGrpc.getServiceDescriptor(),
                        BatchGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor(),
                        HealthGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream());
    }

    private String end(MethodDescriptor<?, ?> method, Metadata headers, byte[] request) {
        return RawCalls.end(server.channel, method, headers, request);
    }

    @ParameterizedTest
    @MethodSource("methods")
    void shouldRejectMalformedProtobuf(MethodDescriptor<?, ?> method) {
        String end = end(method, new Metadata(), MALFORMED);
        assertTrue(end.startsWith("INTERNAL grpc: error unmarshalling request: "), end);
        assertTrue(server.peer.proposed.isEmpty());
    }

    @ParameterizedTest
    @MethodSource("methods")
    void shouldRejectOnALearnerWhatEtcdRejects(MethodDescriptor<?, ?> method) {
        server.peer.role = Role.LISTENER;
        if (!FOR_LEARNERS.contains(method.getBareMethodName())) {
            assertEquals(wire(ApiError.LEARNER), end(method, new Metadata(), RawCalls.EMPTY));
        }
    }

    @ParameterizedTest
    @MethodSource("methods")
    void shouldRejectCallsThatRequireALeaderWhenThereIsNone(MethodDescriptor<?, ?> method) {
        server.peer.leader = 0;
        Metadata headers = header("hasleader", "true");
        // Each request on a call stream is handled as a separate call.
        boolean writes = Set.of("AppendStream", "ReadStream", "SubmitStream").contains(method.getBareMethodName());
        boolean waits = method.getType() == MethodType.BIDI_STREAMING && !writes;
        assertEquals(waits ? "OK" : wire(ApiError.NO_LEADER), end(method, headers, RawCalls.EMPTY));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void shouldRejectAClientVersionThatIsNotUtf8(MethodDescriptor<?, ?> method) {
        // Call in-process, because Java's network client drops such a header. Clients in other languages send it.
        Metadata headers = version(new byte[] {'3', (byte) 0xff});
        assertEquals(
                "INVALID_ARGUMENT etcdserver: invalid client api version",
                RawCalls.end(server.inside(), method, headers, RawCalls.EMPTY));
    }

    /** Returns methods that respond immediately. Calls of other methods may block. */
    static Stream<MethodDescriptor<?, ?>> quick() {
        return Stream.of(KVGrpc.getRangeMethod(), MaintenanceGrpc.getStatusMethod(), ClusterGrpc.getMemberListMethod());
    }

    @ParameterizedTest
    @MethodSource("quick")
    void shouldIgnoreTokensWhileAuthenticationIsOff(MethodDescriptor<?, ?> method) {
        String without = end(method, new Metadata(), RawCalls.EMPTY);
        Metadata tokens = header("token", "bogus.12");
        tokens.put(key("authorization"), "Bearer bogus");
        assertEquals(without, end(method, tokens, RawCalls.EMPTY));
    }

    @ParameterizedTest
    @MethodSource("quick")
    void shouldAcceptLongTokens(MethodDescriptor<?, ?> method) {
        String without = end(method, new Metadata(), RawCalls.EMPTY);
        assertEquals(without, end(method, header("token", "t".repeat(32 << 10)), RawCalls.EMPTY));
    }

    @Test
    void shouldRejectUnknownMethods() {
        MethodDescriptor<?, ?> none = KVGrpc.getRangeMethod().toBuilder()
                .setFullMethodName("etcdserverpb.KV/Rewind")
                .build();
        assertEquals(
                "UNIMPLEMENTED Method not found: etcdserverpb.KV/Rewind", end(none, new Metadata(), RawCalls.EMPTY));
    }

    @ParameterizedTest
    @MethodSource("quick")
    void shouldAcceptAnyTextForAClientVersion(MethodDescriptor<?, ?> method) {
        String without = end(method, new Metadata(), RawCalls.EMPTY);
        assertEquals(without, end(method, header("client-api-version", "none of yours"), RawCalls.EMPTY));
        Metadata umlaut = version("3.6-ä".getBytes(StandardCharsets.UTF_8));
        assertEquals(without, RawCalls.end(server.inside(), method, umlaut, RawCalls.EMPTY));
    }

    /** etcd checks only the first value, and only for "true". */
    @ParameterizedTest
    @MethodSource("quick")
    void shouldServeWithoutALeaderUnlessOneIsRequired(MethodDescriptor<?, ?> method) {
        String with = end(method, new Metadata(), RawCalls.EMPTY);
        server.peer.leader = 0;
        assertEquals(with, end(method, header("hasleader", "TRUE"), RawCalls.EMPTY));
        Metadata two = header("hasleader", "false");
        two.put(key("hasleader"), "true");
        assertEquals(with, end(method, two, RawCalls.EMPTY));
    }

    @ParameterizedTest
    @MethodSource("learnerServes")
    void shouldServeOnALearnerWhatEtcdServes(MethodDescriptor<?, ?> method, byte[] request) {
        server.peer.role = Role.LISTENER;
        assertEquals("OK", end(method, new Metadata(), request));
    }

    /** The request fails with the scripted error, which proves that the learner did not reject it. */
    @Test
    void shouldLetALearnerTakeBackups() {
        server.peer.role = Role.LISTENER;
        server.peer.backup =
                CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.STOPPED));
        assertEquals(wire(ApiError.STOPPED), end(MaintenanceGrpc.getSnapshotMethod(), new Metadata(), RawCalls.EMPTY));
    }

    static Stream<Object[]> learnerServes() {
        RangeRequest stale = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setSerializable(true)
                .build();
        return Stream.of(
                new Object[] {MaintenanceGrpc.getStatusMethod(), RawCalls.EMPTY},
                new Object[] {KVGrpc.getRangeMethod(), stale.toByteArray()});
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static Metadata header(String name, String value) {
        Metadata headers = new Metadata();
        headers.put(key(name), value);
        return headers;
    }

    static Metadata version(byte[] version) {
        return InternalMetadata.newMetadata("client-api-version".getBytes(StandardCharsets.US_ASCII), version);
    }
}
