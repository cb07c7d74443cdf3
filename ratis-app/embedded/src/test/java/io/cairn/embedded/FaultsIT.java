package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv;
import io.cairn.client.admin.MachineAdmin;
import io.cairn.client.admin.MachineStatus;
import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.Locks;
import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how clients observe the faults that application tests can inject. */
@Tag("slow")
class FaultsIT {
    private static final KeyRange KEY = KeyRange.key("k");

    static CairnClient.Builder patient(List<String> endpoints) {
        return CairnClient.builder(endpoints)
                .discoverEndpoints(false)
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG);
    }

    @Test
    void shouldIsolateAndPauseALeader() throws Exception {
        try (CairnCluster cluster = CairnCluster.start(3)) {
            String old = cluster.leader();
            try (CairnClient behind = patient(cluster.peer(old).endpoints()).build()) {
                behind.kv().put("k", "old");
                cluster.isolate(old);
                try (CairnClient ahead =
                        patient(cluster.peer(cluster.leader()).endpoints()).build()) {
                    long revision = ahead.kv().put("k", "new").header().revision();
                    var fresh = behind.kv().async().range(KEY, GetOptions.DEFAULTS.notOlderThan(revision));
                    assertEquals("old", value(behind.kv().range(KEY, GetOptions.DEFAULTS.serializable())));

                    cluster.pause(old);
                    var any = behind.kv().async().range(KEY, GetOptions.DEFAULTS.serializable());
                    assertThrows(TimeoutException.class, () -> any.get(300, TimeUnit.MILLISECONDS));
                    assertFalse(fresh.isDone());

                    cluster.heal(old);
                    assertEquals(1, any.get().count());
                    assertEquals("new", value(fresh.get()));
                }
            }
        }
    }

    private static String value(Kv.GetResult result) {
        return result.first().orElseThrow().value().text();
    }

    /** The state machine blocks the apply path, so the peer goes silent with the write accepted but unanswered. */
    @Test
    void shouldApplyAWriteOnceWhoseOnlyPeerWasKilled() throws Exception {
        CompletableFuture<Bytes> held = new CompletableFuture<>();
        StateMachine machine = (command, keys) -> command.isEmpty()
                ? held.join()
                : Objects.requireNonNullElse(keys.shared().get(command), Bytes.EMPTY);
        try (CairnCluster cluster = CairnCluster.builder().stateMachine(machine).start();
                CairnClient client = patient(cluster.endpoints()).build()) {
            // The first command waits until the members' features are known.
            cluster.submit(Bytes.utf8("other")).get();
            long before = client.kv().put("other", "").header().revision();
            CompletableFuture<Kv.PutResult> put;
            try {
                cluster.submit(Bytes.EMPTY);
                put = client.kv().async().put("k", "once");
                // This read uses the same connection, so its response proves that the put has arrived.
                client.kv().range(KEY, GetOptions.DEFAULTS.serializable());
                cluster.pause("n1");
            } finally {
                held.complete(Bytes.EMPTY);
            }
            // Clients are served round-robin, so a later command may overtake the put.
            Await.until(
                    "the put is applied",
                    () -> cluster.peer("n1")
                            .submit(Bytes.utf8("k"))
                            .get()
                            .text()
                            .equals("once"));
            cluster.kill("n1");
            assertFalse(put.isDone());

            cluster.start("n1");
            assertEquals(before + 1, put.get().header().revision());
            assertEquals(1, client.kv().get("k").orElseThrow().version());
        }
    }

    @Test
    void shouldFillADiskAndMoveAClock() throws Exception {
        try (CairnCluster cluster = CairnCluster.start(1);
                CairnClient client = patient(cluster.endpoints()).build()) {
            HeldLock lock = Locks.of(client).ttl(Duration.ofHours(1)).acquire("lock");
            cluster.advanceClock("n1", Duration.ofHours(2));
            lock.lost().toCompletableFuture().get(Await.LONG.toSeconds(), TimeUnit.SECONDS);

            cluster.fillDisk("n1");
            Await.until("writes are refused", () -> !hasSpace(client));
            cluster.heal("n1");
            Await.until("writes are taken", () -> hasSpace(client));
        }
    }

    private static boolean hasSpace(CairnClient client) {
        try {
            client.kv().put("k", "v");
            return true;
        } catch (CairnException e) {
            assertEquals(Kind.NO_SPACE, e.kind());
            return false;
        }
    }

    /** Nondeterministic: behaves differently on the first peer to apply a command. */
    private static final class Forgetful implements StateMachine {
        private final transient AtomicBoolean ran = new AtomicBoolean();

        @Override
        public Bytes apply(Bytes command, Transaction keys) {
            keys.shared().put(command, Bytes.utf8(ran.getAndSet(true) ? "usual" : "odd"));
            return command;
        }
    }

    @Test
    void shouldSuspendAStateMachineThatDiffersAndContinueFromTheChosenCopy() throws Exception {
        try (CairnCluster cluster =
                CairnCluster.builder().peers(3).stateMachine(new Forgetful()).start()) {
            // A new cluster on a loaded host may lose its leader. Only the first application differs, so retrying is
            // safe.
            Await.value(
                    "the command is applied",
                    () -> cluster.submit(Bytes.utf8("k"))
                            .handle((result, failure) -> Optional.ofNullable(failure))
                            .get(),
                    Optional::isEmpty);
            MachineAdmin admin = cluster.client().machineAdmin();
            List<MachineStatus.Member> members = Await.value(
                    "it is suspended on all members",
                    () -> admin.status().members(),
                    all -> all.stream().noneMatch(member -> member.copy().isEmpty()));
            cluster.client().kv().put("untouched", "served");
            assertEquals(
                    CairnException.Kind.FAILED_PRECONDITION,
                    assertThrows(
                                    CairnException.class,
                                    () -> cluster.client().kv().get("k"))
                            .kind());
            assertEquals(List.of(), stopped(cluster));

            admin.resume(members.stream()
                    .filter(member -> members.stream()
                                    .filter(other -> other.copy().equals(member.copy()))
                                    .count()
                            == 2)
                    .findFirst()
                    .orElseThrow()
                    .name());
            Await.until("the other peer stops", () -> !stopped(cluster).isEmpty());
            String odd = stopped(cluster).get(0).name();
            cluster.stop(odd);
            cluster.start(odd);
            Await.until("it resumes", () -> admin.status().suspension().isEmpty());
            for (String endpoint : cluster.endpoints()) {
                try (CairnClient client = patient(List.of(endpoint)).build()) {
                    assertEquals("usual", value(client.kv().range(KEY, GetOptions.DEFAULTS)));
                }
            }
            assertEquals(List.of(), stopped(cluster));
        }
    }

    private static List<CairnPeer> stopped(CairnCluster cluster) {
        return cluster.running().stream()
                .map(cluster::peer)
                .filter(peer -> peer.stopReason().isPresent())
                .toList();
    }
}
