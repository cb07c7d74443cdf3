package io.cairn.cli.bench;

import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.cli.text.CliException;
import io.grpc.Channel;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Defines the operations of a run's clients, and creates the keys or watches that they need. */
final class BenchWorkload {
    private static final int READS_PER_WRITE = 4;

    private final BenchPlan plan;
    private final BenchRequests requests;
    private final List<Channel> channels;
    private final BenchWatchers watchers = new BenchWatchers();

    BenchWorkload(BenchPlan plan, BenchRequests requests, List<Channel> channels) {
        this.plan = plan;
        this.requests = requests;
        this.channels = channels;
    }

    void prepare() {
        if (plan.reads()) {
            new BenchFill(plan, requests).run(channels);
        } else if (plan.kind() == BenchPlan.Kind.watch) {
            for (int i = 0; i < BenchWatchers.COUNT; i++) {
                await(watchers.open(channel(i), requests.watch()));
            }
        }
    }

    /** Returns the operation that one client repeats. Each future completes within a deadline. */
    Supplier<CompletableFuture<?>> operation(int client) {
        Supplier<Channel> channel = channelsOf(client);
        SplittableRandom random = new SplittableRandom(client);
        IntSupplier key = () -> random.nextInt(plan.keySpace());
        return switch (plan.kind()) {
            case put -> () -> put(channel.get(), key.getAsInt());
            case get -> () -> read(channel.get(), requests.get(key.getAsInt()));
            case range -> () -> read(channel.get(), requests.range(key.getAsInt()));
            case list ->
                () -> put(channel.get(), key.getAsInt()).thenCompose(put -> list(channel, requests.firstPage()));
            case txn ->
                () -> Bench.call(channel.get(), KVGrpc.getTxnMethod(), requests.txn(key.getAsInt()), plan.timeout());
            case mixed ->
                () -> random.nextInt(READS_PER_WRITE + 1) == 0
                        ? put(channel.get(), key.getAsInt())
                        : read(channel.get(), requests.get(key.getAsInt()));
            case watch ->
                () -> put(channel.get(), key.getAsInt())
                        .thenCompose(put ->
                                withDeadline(watchers.arrive(put.getHeader().getRevision())));
            case renew -> {
                BenchLease lease = await(BenchLease.grant(channel.get(), plan.timeout()));
                yield () -> withDeadline(lease.renew());
            }
            case login -> {
                AuthenticateRequest login = requests.login();
                yield () -> Bench.call(channel.get(), AuthGrpc.getAuthenticateMethod(), login, plan.timeout());
            }
            case fill -> throw new IllegalStateException("fills do not run for a time");
        };
    }

    /**
     * Supplies the channels of a client. With more connections than clients, each client rotates among several
     * connections.
     */
    private Supplier<Channel> channelsOf(int client) {
        if (channels.size() <= plan.clients()) {
            return () -> channel(client);
        }
        AtomicInteger next = new AtomicInteger(client);
        return () -> channel(next.getAndUpdate(last -> (last + plan.clients()) % channels.size()));
    }

    private Channel channel(int number) {
        return channels.get(number % channels.size());
    }

    private CompletableFuture<PutResponse> put(Channel channel, int key) {
        return Bench.call(channel, KVGrpc.getPutMethod(), requests.put(key), plan.timeout());
    }

    private CompletableFuture<RangeResponse> list(Supplier<Channel> channel, RangeRequest request) {
        return read(channel.get(), request)
                .thenCompose(page -> page.getMore()
                        ? list(channel, BenchRequests.nextPage(request, page))
                        : CompletableFuture.completedFuture(page));
    }

    private CompletableFuture<RangeResponse> read(Channel channel, RangeRequest request) {
        return Bench.call(channel, KVGrpc.getRangeMethod(), request, plan.timeout());
    }

    private <T> CompletableFuture<T> withDeadline(CompletableFuture<T> result) {
        return result.orTimeout(plan.timeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    private <T> T await(CompletableFuture<T> step) {
        try {
            return withDeadline(step).join();
        } catch (CompletionException e) {
            throw new CliException("cannot prepare the run: " + BenchRecorder.why(Bench.status(e)));
        }
    }
}
