package io.cairn.simulation;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.ReadRequest;
import io.cairn.client.LogRecord;
import io.cairn.client.Tracing;
import io.cairn.client.internal.engine.Engine;
import io.cairn.client.internal.engine.HandlerCalls;
import io.cairn.client.internal.engine.RetryPolicy;
import io.cairn.client.internal.engine.Settings;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** A process with one real engine, whose handler takes simulated time. */
final class Instance {
    private static final Duration INTERRUPT_CHECK = Duration.ofMillis(250);

    enum Kind {
        CONSUMER,
        WORKER
    }

    /** The options that tests vary, with their defaults. */
    static final class Options {
        CursorName cursor =
                CursorName.newBuilder().setPrefix("in/").setName("c").build();
        ReadRequest start = ReadRequest.getDefaultInstance();
        int shards = 1;
        int concurrency = 1;
        int batchSize = 1;
        int maxAttempts = Integer.MAX_VALUE;
        Duration handlerTimeout = Duration.ofMinutes(5);
        Duration maxBackoff = Duration.ofSeconds(5);
        long leaseSeconds = 10;
        boolean skipsRemoved;

        Settings settings() {
            return new Settings(
                    cursor,
                    start,
                    shards,
                    concurrency,
                    batchSize,
                    new RetryPolicy(maxAttempts, maxBackoff),
                    handlerTimeout,
                    leaseSeconds,
                    "dead-letter/" + cursor.getName(),
                    skipsRemoved);
        }
    }

    /** What a call does. It takes a while, and then has a result. */
    record Plan(Duration takes, boolean obeysInterrupts, Callable<List<RequestOp>> result) {
        static Plan now(Callable<List<RequestOp>> result) {
            return new Plan(Duration.ZERO, true, result);
        }

        static Plan after(Duration time, Callable<List<RequestOp>> result) {
            return new Plan(time, true, result);
        }
    }

    /** Is asked when a call begins. */
    interface Script {
        Plan plan(Instance instance, List<LogRecord> records, HandlerCalls.Call call);
    }

    final Link link;
    final Engine engine;

    /** The calls that have begun and not ended. */
    final Map<HandlerCalls.Call, Plan> running = new LinkedHashMap<>();

    private final SimulatedTime time;
    private final Scheduler events;
    private final Scheduler threads;
    private final Script script;
    private boolean hasCrashed;

    Instance(Kind kind, Options options, SimulatedTime time, Link link, Script script) {
        this.link = link;
        this.time = time;
        this.script = script;
        this.events = time.newScheduler();
        this.threads = time.newScheduler();
        Engine.Environment environment =
                new Engine.Environment(link, time, events, slot -> threads.execute(() -> begin(slot)), Tracing.NONE);
        this.engine = kind == Kind.CONSUMER
                ? Engine.consume(options.settings(), environment, this::handle)
                : Engine.work(options.settings(), environment, this::handle);
    }

    private void begin(HandlerCalls.Slot slot) {
        HandlerCalls.Call call = slot.call();
        Plan plan = call.records().isEmpty() ? Plan.now(List::of) : script.plan(this, call.records(), call);
        running.put(call, plan);
        await(slot, plan, time.nanoTime() + plan.takes().toNanos());
    }

    private void await(HandlerCalls.Slot slot, Plan plan, long endNanos) {
        long left = endNanos - time.nanoTime();
        HandlerCalls.Call call = slot.call();
        if (left > 0 && !(plan.obeysInterrupts() && call.isInterrupted())) {
            threads.schedule(
                    Duration.ofNanos(Math.min(left, INTERRUPT_CHECK.toNanos())), () -> await(slot, plan, endNanos));
            return;
        }
        boolean continues = slot.step();
        running.remove(call);
        if (continues) {
            threads.execute(() -> begin(slot));
        }
    }

    private List<RequestOp> handle(List<LogRecord> records, HandlerCalls.Call call) throws Exception {
        Plan plan = running.get(call);
        if (Thread.interrupted() && plan.obeysInterrupts()) {
            throw new InterruptedException();
        }
        return plan.result().call();
    }

    /** Ends the process without a word. Its calls in flight may still take effect. */
    void crash() {
        hasCrashed = true;
        events.close();
        threads.close();
    }

    boolean isAlive() {
        return !hasCrashed && !engine.stopped().isDone();
    }

    static RequestOp append(String log, String value) {
        return RequestOp.newBuilder()
                .setRequestAppend(AppendRequest.newBuilder().setLog(log).addRecords(ByteString.copyFromUtf8(value)))
                .build();
    }
}
