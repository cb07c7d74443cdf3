package io.cairn.server.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.util.JsonFormat;
import io.cairn.api.admin.ClusterOverview;
import io.cairn.api.admin.MemberOverview;
import io.cairn.api.admin.PeerOverview;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.peer.ScriptedTransport;
import io.cairn.protocol.OverviewRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.server.rpc.FakePeer;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Peer 1 queries peers 2, 3 and 4, whose responses are scripted. */
class OverviewCollectorTest {
    private static final long CLUSTER = 9;

    private final FakePeer peer = new FakePeer();
    private final ScriptedTransport transport = new ScriptedTransport();
    private final PeerService service = new PeerService(1, () -> CLUSTER);
    private volatile Configuration configuration = new Configuration(
            List.of(
                    new Participant(1, "1", true),
                    new Participant(2, "2", true),
                    new Participant(3, "3", true),
                    new Participant(4, "4", false)),
            List.of());
    private final OverviewCollector collector = new OverviewCollector(
            new PeerNetwork(1, () -> configuration, transport.calls(), service), () -> overview("n1"), peer);

    @AfterEach
    void closeViews() {
        peer.assertNoViewLeft();
    }

    private static PeerOverview overview(String name) {
        return PeerOverview.newBuilder()
                .setStatus(PeerStatusResponse.newBuilder().setName(name))
                .build();
    }

    private static ClusterOverview parsed(CompletableFuture<String> json) throws Exception {
        ClusterOverview.Builder cluster = ClusterOverview.newBuilder();
        JsonFormat.parser().merge(json.get(60, TimeUnit.SECONDS), cluster);
        return cluster.build();
    }

    @Test
    void shouldReportEachMembersOverviewOrItsSilence() throws Exception {
        peer.members = List.of(new Member(3, "n3", List.of(), List.of(), true));
        peer.alarms = List.of(new Alarm(1, Alarm.Type.NOSPACE, true), new Alarm(2, Alarm.Type.NOSPACE, true));
        CompletableFuture<String> json = collector.get();
        for (int i = 0; i < 3; i++) {
            ScriptedTransport.Sent sent = transport.next();
            switch (sent.address()) {
                case "2" ->
                    sent.answer(
                            PeerResponse.newBuilder().setOverview(overview("n2").toByteString()));
                case "3" -> sent.fail();
                default ->
                    sent.answer(PeerResponse.newBuilder()
                            .setRefusal(Refusal.newBuilder().setReason(Refusal.Reason.NOT_READY)));
            }
        }
        ClusterOverview cluster = parsed(json);
        assertEquals(1, cluster.getAskedId());
        assertEquals(List.of("NOSPACE"), cluster.getAlarmsList());
        assertEquals(
                List.of(
                        MemberOverview.newBuilder()
                                .setId(1)
                                .setName("n1")
                                .setVoter(true)
                                .setOverview(overview("n1"))
                                .build(),
                        MemberOverview.newBuilder()
                                .setId(2)
                                .setName("n2")
                                .setVoter(true)
                                .setOverview(overview("n2"))
                                .build(),
                        MemberOverview.newBuilder()
                                .setId(3)
                                .setName("n3")
                                .setVoter(true)
                                .setSilence("does not respond")
                                .build(),
                        MemberOverview.newBuilder()
                                .setId(4)
                                .setSilence("is reachable, but reports no status: it is starting, busy, or older than"
                                        + " this peer")
                                .build()),
                cluster.getMembersList());
    }

    @Test
    void shouldReportItselfBeforeJoiningACluster() throws Exception {
        configuration = Configuration.EMPTY;
        peer.localFails = UnavailableException.Reason.NOT_READY;
        ClusterOverview cluster = parsed(collector.get());
        assertEquals(1, cluster.getMembersCount());
        assertEquals("n1", cluster.getMembers(0).getName());
        assertFalse(cluster.getMembers(0).getVoter());
    }

    @Test
    void shouldServeItsOverviewToOtherPeers() throws Exception {
        byte[] request = PeerRequest.newBuilder()
                .setTarget(1)
                .setClusterId(CLUSTER)
                .setOverview(OverviewRequest.getDefaultInstance())
                .build()
                .toByteArray();
        PeerResponse response = PeerResponse.parseFrom(service.handle(request).get(60, TimeUnit.SECONDS));
        assertEquals(overview("n1"), PeerOverview.parseFrom(response.getOverview()));
    }
}
