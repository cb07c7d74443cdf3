package io.cairn.consensus.simulation;

import io.cairn.common.concurrent.Scheduler;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Delivers requests and responses. Each message has its own delay, so messages can be reordered. As with TCP, the
 * caller gets an error for a lost message. A message that a partition blocks is delivered or lost when the partition
 * heals.
 */
final class Network {
    private static final int LATENCY_MICROS = 2000;
    private static final int RESET_MICROS = 100_000;

    /** Shared, because filling in stack traces would take much of a run's time. */
    private static final IOException RESET = new IOException("connection reset");

    private static final IOException TIMEOUT = new SocketTimeoutException("no response");

    /** Serves a request on the process that it has reached. */
    interface Handler<R> {
        CompletableFuture<R> handle(SimulatedPeer callee) throws IOException;
    }

    private final World world;
    private final SimulatedPeer[] running;
    private final boolean[][] cut;
    private final List<Runnable> blocked = new ArrayList<>();

    /** The calls that have arrived and have no response yet. */
    private final List<Call<?>> serving = new ArrayList<>();

    Network(World world) {
        int size = world.scenario.peers() + 1;
        this.world = world;
        this.running = new SimulatedPeer[size];
        this.cut = new boolean[size][size];
    }

    /** Null while the peer is down. */
    SimulatedPeer peer(int id) {
        return running[id];
    }

    void attach(SimulatedPeer peer) {
        running[peer.id] = peer;
    }

    void detach(int id) {
        running[id] = null;
        serving.removeIf(call -> {
            if (call.to == id) {
                call.respond(null, RESET);
            }
            return call.to == id;
        });
    }

    /** Blocks one direction. */
    void cut(int from, int to) {
        cut[from][to] = true;
    }

    void heal() {
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
        blocked.forEach(message -> world.scheduler.schedule(world.upTo(RESET_MICROS), message));
        blocked.clear();
    }

    /**
     * @param thread the caller's thread, on which the result completes
     * @param request the request, which is used only for the trace
     */
    <R> CompletableFuture<R> call(
            int from, int to, Scheduler thread, Duration timeout, Object request, Handler<R> handler) {
        Call<R> call = new Call<>(from, to, thread, request, handler);
        call.timer = thread.schedule(timeout, () -> call.complete(null, TIMEOUT));
        call.transmit(from, to, call::arrive);
        if (world.fault(world.scenario.duplication())) {
            world.record(Event.MESSAGE_DUPLICATED, from, () -> "to p" + to + ": " + Messages.describe(request));
            call.transmit(from, to, call::arrive);
        }
        return call.result;
    }

    private final class Call<R> {
        final int from;
        final int to;
        final Scheduler thread;
        final Object request;
        final Handler<R> handler;
        final CompletableFuture<R> result = new CompletableFuture<>();
        Future<?> timer;

        Call(int from, int to, Scheduler thread, Object request, Handler<R> handler) {
            this.from = from;
            this.to = to;
            this.thread = thread;
            this.request = request;
            this.handler = handler;
        }

        void transmit(int sender, int receiver, Runnable deliver) {
            if (cut[sender][receiver]) {
                blocked.add(world.chance(0.5) ? () -> transmit(sender, receiver, deliver) : this::lose);
            } else if (world.fault(world.scenario.loss())) {
                lose();
            } else {
                Duration delay = world.scenario.distance(sender, receiver).plus(world.latency(LATENCY_MICROS));
                (receiver == from ? thread : world.scheduler).schedule(delay, deliver);
            }
        }

        void lose() {
            world.record(Event.MESSAGE_LOST, from, () -> "to or from p" + to + ": " + Messages.describe(request));
            thread.schedule(world.upTo(RESET_MICROS), () -> complete(null, RESET));
        }

        void arrive() {
            if (running[to] == null) {
                respond(null, RESET);
                return;
            }
            world.record(Event.MESSAGE, to, () -> "from p" + from + ": " + Messages.describe(request));
            try {
                CompletableFuture<R> response = handler.handle(running[to]);
                serving.add(this);
                response.whenComplete((value, failure) -> {
                    serving.remove(this);
                    respond(value, failure);
                });
            } catch (IOException rejected) {
                respond(null, rejected);
            }
        }

        void respond(R value, Throwable failure) {
            transmit(to, from, () -> complete(value, failure));
        }

        void complete(R value, Throwable failure) {
            if (result.isDone()) {
                return;
            }
            timer.cancel(false);
            world.record(
                    Event.MESSAGE,
                    from,
                    () -> "from p" + to + ": "
                            + (failure == null ? Messages.describeResponse(value) : failure.getMessage()));
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
        }
    }
}
