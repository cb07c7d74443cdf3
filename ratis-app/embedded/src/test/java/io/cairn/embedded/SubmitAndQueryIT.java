package io.cairn.embedded;

import static io.cairn.embedded.SubmitAndQueryIT.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.codahale.metrics.MetricRegistry;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.Bytes;
import io.cairn.common.concurrent.AsyncCalls;
import io.cairn.common.concurrent.CallbackExecutor;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.UnavailableException.Reason;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class SubmitAndQueryIT {
    private static final Bytes ONE = Bytes.utf8("1");

    /** Stores its last command. */
    private static final class Register implements StateMachine {
        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            transaction.put(ONE, checked(command));
            return command;
        }

        @Override
        public Bytes query(Bytes query, Keys keys) {
            checked(query);
            return Objects.requireNonNullElse(keys.get(ONE), Bytes.EMPTY);
        }

        private static Bytes checked(Bytes number) {
            if (Long.parseLong(number.text()) < 0) {
                throw new Rejection("it is negative");
            }
            return number;
        }
    }

    static CairnException assertFails(Kind kind, CompletableFuture<Bytes> call) {
        Throwable cause =
                assertThrows(ExecutionException.class, () -> Await.result(call)).getCause();
        CairnException failure = assertInstanceOf(CairnException.class, cause);
        assertEquals(List.of(kind, Applied.NO), List.of(failure.kind(), failure.applied()), failure.toString());
        return failure;
    }

    @Test
    void shouldReportKindsAndQueryAtEachLevel() throws Exception {
        try (CairnCluster cluster =
                CairnCluster.builder().peers(2).stateMachine(Register::new).start()) {
            CairnPeer leader = cluster.peer(cluster.leader());
            CairnPeer follower = cluster.peer(leader.name().equals("n1") ? "n2" : "n1");
            Await.result(leader.submit(ONE));
            assertEquals(ONE, Await.result(follower.query(ONE)));
            assertEquals(ONE, Await.result(follower.querySerializable(ONE, Await.LONG)));

            for (Function<Bytes, CompletableFuture<Bytes>> call :
                    List.<Function<Bytes, CompletableFuture<Bytes>>>of(follower::submit, follower::query)) {
                assertEquals(
                        "it is negative",
                        assertFails(Kind.REJECTED, call.apply(Bytes.utf8("-1"))).getMessage());
                assertInstanceOf(
                        NumberFormatException.class,
                        assertFails(Kind.MACHINE_FAILED, call.apply(Bytes.EMPTY))
                                .getCause());
            }
            String timers = "cairn." + follower.name() + ".cairn_embedded_call.";
            assertEquals(2, follower.metrics().timer(timers + "submit").getCount());
            assertEquals(4, follower.metrics().timer(timers + "query").getCount());

            cluster.kill(leader.name());
            CompletableFuture<Bytes> linearizable = follower.query(ONE);
            assertEquals(ONE, Await.result(follower.querySerializable(ONE)));
            assertFails(Kind.UNAVAILABLE, follower.querySerializable(ONE, Duration.ofNanos(1)));
            cluster.kill(follower.name());
            assertThrows(ExecutionException.class, () -> Await.result(linearizable));
        }
    }

    @Test
    void shouldReportWhetherACommandMayHaveBeenApplied() {
        MachineCalls submits = MachineCalls.submits(
                new MetricRegistry(), new AsyncCalls(new CallbackExecutor("test"), Await.LONG, MachineCalls::closed));
        Map<Reason, Applied> sent = Map.of(
                Reason.TIMED_OUT,
                Applied.UNKNOWN,
                Reason.LEADER_CHANGED,
                Applied.UNKNOWN,
                Reason.OUTCOME_LOST,
                Applied.UNKNOWN);

        for (Reason reason : Reason.values()) {
            Applied applied = submits.run(() -> CompletableFuture.failedFuture(new UnavailableException(reason)))
                    .handle((result, failure) -> ((CairnException) failure).applied())
                    .join();
            assertEquals(sent.getOrDefault(reason, Applied.NO), applied, reason.name());
        }
    }
}
