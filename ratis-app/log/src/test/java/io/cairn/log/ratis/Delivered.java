package io.cairn.log.ratis;

import io.cairn.log.raft.LogConsumer;
import io.cairn.log.ratis.storage.TermDurability;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.Entry;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Takes what a log delivers, and keeps it for a test. */
public class Delivered implements LogConsumer {
    final BlockingQueue<Batch> batches = new LinkedBlockingQueue<>();
    public final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
    final AtomicInteger reports = new AtomicInteger();
    private volatile Position snapshot = Position.START;

    /** Whether the log, when it next asks, may purge all that it has delivered. */
    volatile boolean purgeable;

    /** The peer that accepts no entries; 0 for none. */
    volatile long paused;

    volatile Position last = Position.START;

    /** One that delivers here, and is not started yet. */
    public final RatisServer log(RatisServer.Options options, long cluster, Configuration members) throws IOException {
        return new RatisServer(options, connections(), cluster, members, new TermDurability(this::failed));
    }

    /** Connects a new log to this consumer, and echoes the calls that are not Raft's. */
    final RatisServer.Connections connections() {
        return new RatisServer.Connections(
                new RatisLog(), this, CompletableFuture::completedFuture, peer -> peer == paused);
    }

    @Override
    public Position delivered() {
        return last;
    }

    @Override
    public Position reported() {
        return snapshot;
    }

    @Override
    public Position report() {
        reports.incrementAndGet();
        if (purgeable) {
            snapshot = last;
        }
        return snapshot;
    }

    @Override
    public void apply(Position position, Entry entry, int bytes) {
        last = position;
        batches.addAll(entry.batches());
    }

    @Override
    public void configuration(Position position, Configuration configuration) {
        last = position;
    }

    @Override
    public void advance(Position position) {
        last = position;
    }

    @Override
    public void install() throws IOException {
        throw new AssertionError("nobody installs anything here");
    }

    @Override
    public CompletableFuture<@Nullable Position> fetch(long leader, Position first, Configuration members) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void leadershipChanged() {
        // Nobody waits for it.
    }

    @Override
    public void failed(String what, Throwable cause) {
        failures.add(what);
    }
}
