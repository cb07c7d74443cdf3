package io.cairn.client.internal.engine;

import io.cairn.client.CairnException;
import io.cairn.client.Tracing;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One consumer or worker, from its start until it has stopped. Thread-safe. */
public final class Engine {
    /** How long stopping waits for the handler before interrupting it. This equals the grace period of Kubernetes. */
    public static final Duration HANDLER_GRACE = Duration.ofSeconds(30);

    /** How long stopping takes at most. After the handler, the records are returned and the lease is revoked. */
    public static final Duration STOP_TIMEOUT = HANDLER_GRACE.plusSeconds(25);

    /**
     * What an engine gets from outside.
     *
     * @param scheduler runs the events of this engine only, which closes it
     * @param threads repeats {@link HandlerCalls.Slot#step} on some thread until that returns false
     */
    public record Environment(
            Cluster cluster, Clock clock, Scheduler scheduler, Consumer<HandlerCalls.Slot> threads, Tracing tracing) {}

    enum Mode implements State<Mode> {
        RUNNING,
        PAUSED,
        STOPPING,
        STOPPED;

        @Override
        public boolean leadsTo(Mode next) {
            return switch (this) {
                case RUNNING, PAUSED -> true;
                case STOPPING -> next == STOPPING || next == STOPPED;
                case STOPPED -> false;
            };
        }
    }

    private final EventLoop loop;
    private final Problems problems;
    private final Source source;
    private final HandlerCalls calls;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private Mode mode = Mode.RUNNING;
    private long interruptAt = EventLoop.NEVER;
    private long giveUpAt = EventLoop.NEVER;
    private @Nullable Throwable failure;

    private Engine(
            Settings settings, Environment environment, Function<Context, Source> kind, HandlerCalls.Handler handler) {
        this.loop = new EventLoop(environment.clock(), environment.scheduler(), this::handle);
        this.problems = new Problems(settings.cursor(), environment.clock());
        Context context =
                new Context(settings, environment.cluster(), loop, problems, new Attempts(settings, problems));
        this.source = kind.apply(context);
        this.calls = new HandlerCalls(context, environment, handler, () -> mode == Mode.RUNNING ? source.next() : null);
    }

    /** Starts a consumer of a cursor's shards. */
    public static Engine consume(Settings settings, Environment environment, HandlerCalls.Handler handler) {
        return new Engine(settings, environment, ShardSource::new, handler).start();
    }

    /** Starts a worker of a queue. */
    public static Engine work(Settings settings, Environment environment, HandlerCalls.Handler handler) {
        return new Engine(settings, environment, JobSource::new, handler).start();
    }

    private Engine start() {
        loop.wake();
        return this;
    }

    /** An event throws a {@link CairnException} if the cursor cannot be used. Anything else leaves the state in doubt. */
    private void handle(Runnable event) {
        try {
            if (mode != Mode.STOPPED) {
                event.run();
                advance();
            }
        } catch (CairnException unusable) {
            failure = unusable;
            beginToStop(HANDLER_GRACE);
        } catch (RuntimeException | Error unexpected) {
            failure = unexpected;
            finish();
        }
    }

    private void advance() {
        if (loop.isDue(interruptAt)) {
            calls.abandon();
        }
        source.advance(mode);
        calls.advance();
        if (mode == Mode.STOPPING && (source.hasLeft() || loop.isDue(giveUpAt))) {
            finish();
        }
    }

    private void finish() {
        mode = mode.to(Mode.STOPPED);
        calls.abandon();
        source.close();
        loop.close();
        if (failure == null) {
            stopped.complete(null);
        } else {
            problems.stopped(failure);
            stopped.completeExceptionally(failure);
        }
    }

    /** Returns false if it is too late for that mode. */
    private boolean enter(Mode next) {
        if (!mode.leadsTo(next)) {
            return false;
        }
        mode = next;
        loop.wake();
        return true;
    }

    public void pause() {
        loop.locked(() -> enter(Mode.PAUSED));
    }

    public void resume() {
        loop.locked(() -> enter(Mode.RUNNING));
    }

    public void stop() {
        stop(HANDLER_GRACE);
    }

    /** @param grace how long the handlers may still run. Only the first call counts. */
    public void stop(Duration grace) {
        loop.locked(() -> beginToStop(grace));
    }

    private boolean beginToStop(Duration grace) {
        if (mode != Mode.STOPPING) {
            interruptAt = loop.after(grace);
            giveUpAt = loop.after(grace.plus(STOP_TIMEOUT).minus(HANDLER_GRACE));
        }
        return enter(Mode.STOPPING);
    }

    /** Completes under the engine's lock, so callbacks must not block. */
    public CompletableFuture<Void> stopped() {
        return stopped;
    }

    public int activeShards() {
        return loop.locked(() -> mode == Mode.RUNNING ? source.activeShards() : 0);
    }

    public List<String> problems() {
        return loop.locked(() -> mode == Mode.STOPPED ? List.of() : problems.list());
    }

    /** Returns whether the calling thread runs the handler. */
    public boolean isHandlerThread() {
        return loop.locked(calls::isHandlerThread);
    }

    /** Commits what was gathered for these logs, if a handler is running that may have left a read to another thread. */
    public List<CompletableFuture<Void>> beforeRead(Predicate<String> logs) {
        return loop.locked(() -> calls.beforeRead(logs));
    }
}
