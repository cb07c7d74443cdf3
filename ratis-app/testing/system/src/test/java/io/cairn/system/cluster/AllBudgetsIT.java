package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.ReadRequest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.hostile.Attack;
import io.cairn.chaos.hostile.Attacker;
import io.cairn.chaos.hostile.LargeKeys;
import io.cairn.common.CloseStack;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Exhausts all of the leader's memory budgets concurrently, on peers with the smallest heap. */
@Tag("slow")
class AllBudgetsIT {
    private static final Pattern SHORTAGES = Pattern.compile("cairn_budget_shortages_total\\{(.*)} [1-9]");
    /** The peer disconnects stalled clients after five seconds, so the attack is repeated. */
    private static final int ROUNDS = 4;

    private static final Duration ROUND = Duration.ofSeconds(5);

    private static final int CALLS_IN_FLIGHT = 128;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldSurvive() {
        Cluster cluster = clusters.of(3, directory, "--memory-limit=256MiB");
        cluster.peers().forEach(peer -> peer.jvm("-Xmx96m", "-XX:MaxNewSize=16m", "-XX:+ExitOnOutOfMemoryError"));
        PeerProcess leader = cluster.start().awaitLeader();

        try (CloseStack held = new CloseStack()) {
            PeerClient client = held.push(new PeerClient(leader.address(), null));
            LargeKeys.write(client);
            exhaustLeases(client);
            exhaustFollowers(client);
            for (int round = 0; round < ROUNDS; round++) {
                attack(leader, client);
                cluster.peers()
                        .forEach(peer ->
                                assertThat(peer.alive()).as(peer.errors()).isTrue());
            }
        }

        Await.until(
                "a write succeeds again", () -> leader.client().put("after", "").hasHeader());
        assertThat(SHORTAGES
                        .matcher(leader.page("/metrics"))
                        .results()
                        .map(budget -> budget.group(1))
                        .collect(Collectors.joining()))
                .contains("connections", "requests", "responses");
        cluster.assertSameState();
    }

    private static void exhaustLeases(PeerClient client) {
        LeaseGrpc.LeaseFutureStub leases = LeaseGrpc.newFutureStub(client.channel());
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(3600).build();
        assertThatThrownBy(() -> {
                    while (true) {
                        Futures.allAsList(Stream.generate(() -> leases.leaseGrant(grant))
                                        .limit(CALLS_IN_FLIGHT)
                                        .toList())
                                .get(1, TimeUnit.MINUTES);
                    }
                })
                .hasMessageContaining("too many requests");
    }

    private static void exhaustWatches(PeerClient client) {
        Responses<WatchResponse> responses = new Responses<>(WatchResponse::getCanceled);
        StreamObserver<WatchRequest> watches = client.watches().watch(responses);
        responses.repeatUntilRejected(number -> watches.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(name(number))))
                .build()));
    }

    private static void exhaustFollowers(PeerClient client) {
        Responses<FollowResponse> responses = new Responses<>(FollowResponse::hasError);
        StreamObserver<FollowRequest> followers =
                LogGrpc.newStub(client.channel()).follow(responses);
        responses.repeatUntilRejected(number -> followers.onNext(FollowRequest.newBuilder()
                .setId(number)
                .setCreate(ReadRequest.newBuilder().setLog(name(number)))
                .build()));
    }

    /**
     * Returns a name of such a length that the watches reach their count limit and their key budget at the same time.
     */
    private static String name(int number) {
        return "%084d".formatted(number);
    }

    private static void attack(PeerProcess victim, PeerClient writer) {
        try (CloseStack clients = new CloseStack()) {
            Map<Attack, Attacker> attackers = new EnumMap<>(Attack.class);
            for (Attack attack : Attack.values()) {
                attackers.put(
                        attack, clients.push(new Attacker(new PeerClient(victim.address(), null), victim.address())));
            }
            // The order matters. The stalled readers must open their watches before the watch budget is exhausted. The
            // idle connections come last, because they would prevent the other attackers from connecting.
            attackers.remove(Attack.STALLED_READERS).begin(Attack.STALLED_READERS);
            exhaustWatches(clients.push(new PeerClient(victim.address(), null)));
            Attacker idle = attackers.remove(Attack.IDLE_CONNECTIONS);
            attackers.forEach((attack, attacker) -> attacker.begin(attack));
            idle.begin(Attack.IDLE_CONNECTIONS);
            writeEvents(writer);
        }
    }

    private static void writeEvents(PeerClient writer) {
        PutRequest put = EtcdClient.request("event", "x".repeat(32 << 10));
        for (long end = System.nanoTime() + ROUND.toNanos(); System.nanoTime() - end < 0; ) {
            try {
                writer.kv(ROUND).put(put);
            } catch (StatusRuntimeException overloaded) {
                if (overloaded.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED) {
                    assertThat(overloaded).hasMessage("UNKNOWN: etcdserver: too many requests");
                }
            }
        }
    }

    /** Counts the responses of a stream. */
    private static final class Responses<R> implements StreamObserver<R> {
        private final Predicate<R> isRejection;
        private final Semaphore window = new Semaphore(CALLS_IN_FLIGHT);
        private volatile boolean rejected;

        Responses(Predicate<R> isRejection) {
            this.isRejection = isRejection;
        }

        void repeatUntilRejected(IntConsumer request) {
            int number = 0;
            while (!rejected) {
                assertThat(Uninterruptibles.tryAcquireUninterruptibly(window, 1, TimeUnit.MINUTES))
                        .as("a response")
                        .isTrue();
                request.accept(++number);
            }
            assertThat(number).as("requests before the first rejection").isGreaterThan(1000);
        }

        @Override
        public void onNext(R response) {
            if (isRejection.test(response)) {
                rejected = true;
            }
            window.release();
        }

        /** The stream is cancelled at the end of the test; an earlier failure shows as a missing response. */
        @Override
        public void onError(Throwable cancelled) {}

        @Override
        public void onCompleted() {}
    }
}
