package io.cairn.client.internal;

import io.cairn.api.batch.BatchGrpc;
import io.cairn.api.batch.BatchRequest;
import io.cairn.api.batch.BatchResponse;
import io.cairn.client.CairnException;
import io.cairn.common.concurrent.Delays;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Finds out whether the cluster accepts batches, which etcd and clusters before version 9 do not. Thread-safe. */
public final class Batches {
    /** The limits of {@code batch.proto}. */
    public static final int WRITES_MAX = 1024;

    public static final int READS_MAX = 256;

    /** How often to probe a cluster that has rejected batches, because an upgrade may add them. */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

    /** The timeout of a probe. Requests wait for the first one. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    public enum Support {
        /** The first probe is in flight. */
        UNKNOWN,
        NO,
        YES
    }

    private final Calls calls;
    private volatile Support support = Support.UNKNOWN;
    private Deadline nextProbe = Deadline.after(Duration.ZERO);

    public Batches(Calls calls) {
        this.calls = calls;
    }

    /**
     * Returns what is known, and starts a probe if one is due. A batch of writes is no probe: if its response were lost, a
     * rejection by the next peer would leave its outcome unknown.
     */
    public Support support() {
        Support known = support;
        if (known != Support.YES && isProbeDue()) {
            Delays.after(0, TimeUnit.SECONDS).execute(this::probe);
        }
        return known;
    }

    private synchronized boolean isProbeDue() {
        boolean due = nextProbe.left().isZero();
        if (due) {
            nextProbe = Deadline.after(PROBE_INTERVAL);
        }
        return due;
    }

    private void probe() {
        probe(Collections.min(List.of(PROBE_TIMEOUT, calls.requestTimeout().dividedBy(2))))
                .whenComplete((response, failure) -> probed(failure));
    }

    private CompletableFuture<BatchResponse> probe(Duration timeout) {
        return calls.anywhere(
                BatchGrpc.getReadMethod(),
                BatchRequest.getDefaultInstance(),
                Metadata::new,
                Failover.Effect.NONE,
                timeout);
    }

    private synchronized void probed(@Nullable Throwable failure) {
        support = failure == null ? Support.YES : Support.NO;
        if (failure instanceof CairnException known && known.isTransient()) {
            nextProbe = Deadline.after(Failover.PAUSE);
        }
    }

    /** Returns the same call. If it shows that the cluster was replaced by an older one, stops further batches. */
    public CompletableFuture<BatchResponse> watch(CompletableFuture<BatchResponse> call) {
        call.whenComplete((response, failure) -> {
            if (Calls.cause(failure) instanceof CairnException known && Errors.isTooNew(known)) {
                support = Support.NO;
            }
        });
        return call;
    }
}
