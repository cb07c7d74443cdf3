package io.cairn.embedded;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.cairn.api.error.ApiError;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Errors;
import io.cairn.common.Bytes;
import io.cairn.common.concurrent.AsyncCalls;
import io.cairn.consensus.TooStaleException;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.metrics.BucketTimer;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.server.rpc.ApiErrors;
import io.cairn.server.rpc.MachineStateException;
import io.cairn.statemachine.Rejection;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Times one kind of call to the state machine (submit or query), and reports its failures as the client does.
 * Thread-safe.
 */
final class MachineCalls {
    private final boolean writes;
    private final Timer latency;
    private final AsyncCalls application;

    private MachineCalls(String call, boolean writes, MetricRegistry metrics, AsyncCalls application) {
        this.application = application;
        this.writes = writes;
        this.latency = metrics.register(MetricFamily.EMBEDDED_CALL_SECONDS.series(call), BucketTimer.forCalls());
    }

    static MachineCalls submits(MetricRegistry metrics, AsyncCalls application) {
        return new MachineCalls("submit", true, metrics, application);
    }

    static MachineCalls queries(MetricRegistry metrics, AsyncCalls application) {
        return new MachineCalls("query", false, metrics, application);
    }

    /** Runs the call. The returned future fails with a {@link CairnException}, even if the call throws. */
    CompletableFuture<Bytes> run(Supplier<CompletableFuture<Outcome>> call) {
        return run(call, Outcome.MachineResult::result);
    }

    <R> CompletableFuture<R> run(Supplier<CompletableFuture<Outcome>> call, Function<Outcome.MachineResult, R> map) {
        return application.start(writes, () -> timed(call), map);
    }

    /** Returns the failure for a call that starts while the peer is closing. */
    static CairnException closed() {
        return unavailable(UnavailableException.Reason.STOPPED, false);
    }

    private CompletableFuture<Outcome.MachineResult> timed(Supplier<CompletableFuture<Outcome>> call) {
        Timer.Context timing = latency.time();
        CompletableFuture<Outcome.MachineResult> result = new CompletableFuture<>();
        CompletableFuture.completedFuture(call).thenCompose(Supplier::get).whenComplete((outcome, failure) -> {
            timing.stop();
            if (outcome instanceof Outcome.MachineResult applied) {
                result.complete(applied);
            } else {
                result.completeExceptionally(failure == null ? refused(outcome) : failed(failure));
            }
        });
        return result;
    }

    private static CairnException refused(Outcome outcome) {
        if (outcome instanceof Outcome.AlreadyApplied) {
            return new CairnException(
                    CairnException.Kind.RESPONSE_LOST,
                    CairnException.Applied.YES,
                    "the command was applied, and its result is no longer stored",
                    null);
        }
        if (outcome instanceof Outcome.Failed failed) {
            Throwable thrown = failed.cause();
            return thrown instanceof Rejection rejection
                    ? Errors.ofLocalPeer(ApiError.REJECTED.name(), true, rejection.reason(), null)
                    : Errors.ofLocalPeer(
                            ApiError.MACHINE_FAILED.name(),
                            true,
                            "the state machine failed: " + MachineFailure.describe(thrown),
                            thrown);
        }
        Outcome.Reason reason = ((Outcome.Rejected) outcome).reason();
        return Errors.ofLocalPeer(ApiErrors.of(reason).name(), true, "the command was not applied: " + reason, null);
    }

    private CairnException failed(Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return failed(failure.getCause());
        }
        if (failure instanceof UnavailableException unavailable) {
            return unavailable(unavailable.reason(), writes);
        }
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof MachineStateException) {
            return new CairnException(Kind.FAILED_PRECONDITION, Applied.NO, message, null);
        }
        if (failure instanceof TooStaleException) {
            return new CairnException(Kind.UNAVAILABLE, Applied.NO, message, null);
        }
        return new CairnException(Kind.INTERNAL, writes ? Applied.UNKNOWN : Applied.NO, failure.toString(), failure);
    }

    private static CairnException unavailable(UnavailableException.Reason reason, boolean writes) {
        return Errors.ofLocalPeer(
                ApiErrors.of(reason).name(), writes, "the peer could not complete the call: " + reason, null);
    }
}
