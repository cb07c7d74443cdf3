package io.cairn.server.trace;

import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.WriteTrace;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.time.Instant;
import java.util.function.LongSupplier;

/**
 * Records the steps of a write as consecutive spans: "propose", "log" (replication through the Raft log) and "apply".
 */
final class WriteSpans implements WriteTrace {
    private static final AttributeKey<Long> TERM = AttributeKey.longKey("cairn.term");

    private final Tracer tracer;
    private final Context call;
    private final LongSupplier applyBegan;

    /** With {@link #sinceNanos}, converts monotonic readings to wall-clock time. */
    private final Instant since = Instant.now();

    private final long sinceNanos = System.nanoTime();
    private Span step;

    WriteSpans(Tracer tracer, Context call, LongSupplier applyBegan) {
        this.tracer = tracer;
        this.call = call;
        this.applyBegan = applyBegan;
        this.step = start("propose", since);
    }

    @Override
    public synchronized void batched(int commands, int bytes) {
        next("log", now());
        step.setAttribute("cairn.batch.commands", commands).setAttribute("cairn.batch.bytes", bytes);
    }

    @Override
    public synchronized void sent(long term) {
        step.addEvent("sent to the leader", Attributes.of(TERM, term), now());
    }

    @Override
    public synchronized void accepted() {
        step.addEvent("accepted by the leader", now());
    }

    @Override
    public synchronized void applied() {
        next("apply", at(applyBegan.getAsLong()));
        step.end(now());
    }

    @Override
    public synchronized void failed(UnavailableException.Reason reason) {
        step.setStatus(StatusCode.ERROR, reason.name()).end(now());
    }

    /**
     * Ends the current span and starts the next. This also happens after a failure, which reveals writes that were
     * applied although the client saw a timeout.
     */
    private void next(String name, Instant time) {
        step.end(time);
        step = start(name, time);
    }

    private Span start(String name, Instant time) {
        return tracer.spanBuilder(name).setParent(call).setStartTimestamp(time).startSpan();
    }

    private Instant now() {
        return at(System.nanoTime());
    }

    private Instant at(long nanos) {
        return since.plusNanos(nanos - sinceNanos);
    }
}
