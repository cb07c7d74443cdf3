package io.cairn.server.rpc;

import io.cairn.api.error.ApiError;
import io.cairn.common.WarningThrottle;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.TooStaleException;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.budget.SpoolException;
import io.cairn.statemachine.Rejection;
import io.cairn.store.logs.GapException;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineFailure;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps exceptions to client-facing statuses and decides which are fatal. Thread-safe. */
public final class Failures {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    private final Consumer<Throwable> failStop;
    private final WarningThrottle unexpected = new WarningThrottle();

    /**
     * @param failStop the handler for a {@link FaultException}, which leaves the peer's state in doubt. Any other
     *     failure, even a JVM error, fails only its call, because serving a call changes no state
     */
    public Failures(Consumer<Throwable> failStop) {
        this.failStop = failStop;
    }

    /** Returns the status to respond with; logs the failure or stops the peer if necessary. */
    public StatusRuntimeException toStatus(Throwable thrown) {
        Throwable cause = unwrapped(thrown);
        if (cause instanceof StatusRuntimeException decided) {
            return decided;
        }
        if (cause instanceof UnavailableException unavailable) {
            return ApiErrors.of(unavailable.reason()).exception();
        }
        if (cause instanceof GapException gap) {
            return LogErrors.of(gap.gap());
        }
        if (cause instanceof TooStaleException stale) {
            return Status.UNAVAILABLE.withDescription(stale.getMessage()).asRuntimeException();
        }
        if (cause instanceof MachineStateException missing) {
            return Status.FAILED_PRECONDITION
                    .withDescription("cairn: " + missing.getMessage())
                    .asRuntimeException();
        }
        if (cause instanceof MemberChangeException rejection) {
            return ApiErrors.of(rejection.reason()).exception(rejection.detail());
        }
        if (cause instanceof RejectedExecutionException) {
            return ApiError.TOO_MANY_REQUESTS.exception();
        }
        if (cause instanceof SpoolException full) {
            return Status.RESOURCE_EXHAUSTED.withDescription(full.getMessage()).asRuntimeException();
        }
        if (cause instanceof TimeoutException) {
            return ApiError.TIMED_OUT.exception();
        }
        if (cause instanceof FaultException fault) {
            failStop.accept(fault);
            if (fault.isCorruption()) {
                return Status.UNKNOWN
                        .withDescription("cairn: this peer's store is corrupt; run cairn doctor")
                        .asRuntimeException();
            }
        } else {
            // This is a bug, so the stack trace is logged, but throttled: a client may trigger it with every request.
            unexpected.log(line -> LOG.error(line, cause), "a client call failed unexpectedly; the peer keeps running");
        }
        return Status.UNKNOWN
                .withDescription(
                        "cairn: unexpected " + cause.getClass().getSimpleName() + "; see the log of the server")
                .asRuntimeException();
    }

    /** Returns the status for an exception that a state machine threw; see {@code machine.proto}. */
    static StatusRuntimeException ofMachine(Throwable thrown) {
        if (thrown instanceof Rejection rejection) {
            return ApiError.REJECTED.exception(rejection.reason());
        }
        return ApiError.MACHINE_FAILED.exception(MachineFailure.describe(thrown));
    }

    public static Throwable unwrapped(Throwable thrown) {
        Throwable cause = thrown;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
