package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.cairn.common.Bytes;
import io.cairn.common.Mutations;
import io.cairn.consensus.transport.PeerTransport;
import io.cairn.protocol.BarrierRequest;
import io.cairn.protocol.ChunkRequest;
import io.cairn.protocol.HelloRequest;
import io.cairn.protocol.HelloResponse;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.JoinRequest;
import io.cairn.protocol.LeaseRequest;
import io.cairn.protocol.MemberChangeRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.ProposeRequest;
import io.cairn.protocol.Refusal;
import io.cairn.protocol.SnapshotRequest;
import io.cairn.protocol.SnapshotResponse;
import io.cairn.protocol.TermRequest;
import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends arbitrary bytes to a leader's real peer port. The leader must respond to or reject each call and keep running.
 */
class FuzzedPeerCallsIT {
    private static final int CALLS = 2_000;
    private static final int AT_ONCE = 50;
    private static final long SEED = Long.getLong("cairn.seed", 20_261_122);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long OTHER = 77;
    private static final OneofDescriptor CALL =
            PeerRequest.getDescriptor().getOneofs().get(0);

    /** A batch from a peer that is not a member, so it is skipped when it is applied. */
    private static final byte[] BATCH = BatchCodec.encode(
            new Batch(OTHER, 1, 1, 1, List.of(Envelope.of(Put.of(Bytes.utf8("k"), Bytes.utf8("v"))))));

    @TempDir
    Path directory;

    private final Queue<String> stops = new ConcurrentLinkedQueue<>();
    private final PeerTransport transport = new PeerTransport("test", null);
    private final int port = Ports.free();
    private Peer peer;
    private HelloResponse self;

    @BeforeEach
    void start() throws Exception {
        String host = "http://127.0.0.1:";
        String[] flags = {
            "--name=n1",
            "--data-dir=" + directory.resolve("n1"),
            "--listen-client-urls=" + host + Ports.free(),
            "--listen-peer-urls=" + host + port,
            "--listen-metrics-urls=" + host + Ports.free(),
            "--initial-cluster=n1=" + host + port
        };
        peer = Peer.start(
                PeerConfigReader.read(flags, Map.of(), warning -> {}), (what, cause) -> stops.add(what + ": " + cause));
        HelloRequest hello = HelloRequest.newBuilder().setToken("cairn").build();
        Await.until("it has a cluster", () -> {
            self = call(PeerRequest.newBuilder().setHello(hello)).getHello();
            return self.getStarted();
        });
        Await.until("it leads", this::leads);
    }

    @AfterEach
    void stop() {
        peer.close();
        transport.close();
    }

    private boolean leads() {
        return call(to(PeerRequest.newBuilder().setBarrier(BarrierRequest.getDefaultInstance())))
                .hasBarrier();
    }

    private PeerRequest.Builder to(PeerRequest.Builder request) {
        return request.setTarget(self.getMe().getId()).setClusterId(self.getClusterId());
    }

    private PeerResponse call(PeerRequest.Builder request) {
        return response(send(request.build().toByteArray(), false));
    }

    private CompletableFuture<byte[]> send(byte[] request, boolean quick) {
        return transport.call("127.0.0.1:" + port, request, TIMEOUT, quick);
    }

    private static PeerResponse response(CompletableFuture<byte[]> response) {
        try {
            return PeerResponse.parseFrom(response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } catch (Exception e) {
            throw new AssertionError("no response", e);
        }
    }

    /** Returns a snapshot that the peer is now ready to send. Until then, it rejects chunk requests unread. */
    private SnapshotResponse offeredSnapshot() {
        PeerRequest.Builder request = to(PeerRequest.newBuilder())
                .setSender(OTHER)
                .setSnapshot(SnapshotRequest.newBuilder().setMinIndex(1).setName("n2"));
        AtomicReference<PeerResponse> offer = new AtomicReference<>();
        Await.until("it offers a snapshot", () -> {
            offer.set(call(request));
            return offer.get().hasSnapshot();
        });
        return offer.get().getSnapshot();
    }

    /** Returns one valid call of every kind except the removal notification, which correctly terminates a peer. */
    private List<byte[]> good() {
        SnapshotResponse offered = offeredSnapshot();
        InitialMember joiner = InitialMember.newBuilder()
                .setName("n2")
                .setId(OTHER)
                .setPeerUrl("127.0.0.1:1")
                .build();
        List<PeerRequest.Builder> calls = List.of(
                PeerRequest.newBuilder()
                        .setPropose(ProposeRequest.newBuilder().setTerm(1).setBatch(ByteString.copyFrom(BATCH))),
                PeerRequest.newBuilder().setBarrier(BarrierRequest.getDefaultInstance()),
                PeerRequest.newBuilder().setTerm(TermRequest.newBuilder().setRound(3)),
                PeerRequest.newBuilder()
                        .setHello(HelloRequest.newBuilder().setMe(joiner).setToken("cairn")),
                PeerRequest.newBuilder()
                        .setJoin(JoinRequest.newBuilder().setMe(joiner).setStep(JoinRequest.Step.LISTEN)),
                PeerRequest.newBuilder()
                        .setJoin(JoinRequest.newBuilder()
                                .setMe(joiner)
                                .setStep(JoinRequest.Step.CLAIM)
                                .setClaim(5)),
                PeerRequest.newBuilder()
                        .setSnapshot(SnapshotRequest.newBuilder()
                                .setMinIndex(1)
                                .setResumeTerm(1)
                                .setResumeIndex(1)
                                .setName("n2")),
                PeerRequest.newBuilder()
                        .setChunk(ChunkRequest.newBuilder()
                                .setTerm(offered.getTerm())
                                .setIndex(offered.getIndex())
                                .setFile("CURRENT")
                                .setLength(10)),
                PeerRequest.newBuilder()
                        .setMemberChange(MemberChangeRequest.newBuilder()
                                .setAdd(MemberChangeRequest.Add.newBuilder()
                                        .setId(OTHER)
                                        .addPeerUrls("http://127.0.0.1:1")
                                        .setLearner(true))),
                PeerRequest.newBuilder()
                        .setMemberChange(MemberChangeRequest.newBuilder().setRemove(OTHER)),
                PeerRequest.newBuilder()
                        .setMemberChange(MemberChangeRequest.newBuilder().setPromote(OTHER)),
                PeerRequest.newBuilder()
                        .setLease(LeaseRequest.newBuilder().addRenew(1).addLeft(2)));
        return calls.stream()
                .map(c -> to(c).setSender(OTHER).build().toByteArray())
                .toList();
    }

    /** Corrupts the whole request, only the inner call so that it reaches its handler, or only the call's batch. */
    private byte[] damaged(byte[] good, Random random, Mutations mutations) {
        PeerRequest request = parsed(good);
        return switch (random.nextInt(4)) {
            case 0 -> mutations.of(good);
            case 1 -> proposal(mutations.of(BATCH));
            default -> {
                FieldDescriptor call = request.getOneofFieldDescriptor(CALL);
                byte[] inner = mutations.of(((Message) request.getField(call)).toByteArray());
                // Protobuf encodes a nested message like a bytes field, so an unknown bytes field can replace it.
                UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                        .addLengthDelimited(ByteString.copyFrom(inner))
                        .build();
                yield request.toBuilder()
                        .clearOneof(CALL)
                        .setUnknownFields(UnknownFieldSet.newBuilder()
                                .addField(call.getNumber(), field)
                                .build())
                        .build()
                        .toByteArray();
            }
        };
    }

    /** A changed field number can turn any call into a valid removal notification. */
    private static boolean saysRemoved(byte[] call) {
        try {
            return PeerRequest.parseFrom(call).hasRemoved();
        } catch (InvalidProtocolBufferException malformed) {
            return false;
        }
    }

    private byte[] proposal(byte[] batch) {
        return to(PeerRequest.newBuilder())
                .setSender(OTHER)
                .setPropose(ProposeRequest.newBuilder().setTerm(1).setBatch(ByteString.copyFrom(batch)))
                .build()
                .toByteArray();
    }

    private static PeerRequest parsed(byte[] good) {
        try {
            return PeerRequest.parseFrom(good);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldRespondToOrRejectEveryMalformedCall() {
        Random random = new Random(SEED);
        Mutations mutations = new Mutations(random);
        List<byte[]> good = good();
        Map<String, Integer> ends = new TreeMap<>();
        for (int sent = 0; sent < CALLS; sent += AT_ONCE) {
            List<CompletableFuture<byte[]>> responses = new ArrayList<>();
            for (int i = 0; i < AT_ONCE; i++) {
                byte[] one = good.get(random.nextInt(good.size()));
                byte[] call = damaged(one, random, mutations);
                responses.add(send(saysRemoved(call) ? one : call, random.nextBoolean()));
            }
            responses.forEach(response -> ends.merge(end(response(response)), 1, Integer::sum));
        }
        System.out.println("seed " + SEED + ": " + ends);
        assertEquals(List.of(), List.copyOf(stops), "seed " + SEED);
        assertTrue(
                ends.keySet().stream().noneMatch(e -> e.startsWith(Refusal.Reason.UNSPECIFIED.name())),
                () -> "seed " + SEED + ": unexpected errors among " + ends);
        assertTrue(ends.containsKey("TERM") && ends.containsKey(Refusal.Reason.INVALID.name()), ends::toString);
        Await.until("it still leads", this::leads);
    }

    private static String end(PeerResponse response) {
        if (!response.hasRefusal()) {
            return response.getAnswerCase().name();
        }
        Refusal.Reason reason = response.getRefusal().getReason();
        boolean unexpected = reason == Refusal.Reason.UNSPECIFIED;
        return unexpected ? reason + " " + response.getRefusal().getMessage() : reason.name();
    }
}
