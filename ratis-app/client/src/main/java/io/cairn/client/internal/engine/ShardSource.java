package io.cairn.client.internal.engine;

import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorShard;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Wire;
import io.cairn.common.Shard;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The shards of a cursor that one instance holds. It divides them with the other instances by the {@link ShardAssignment}. */
final class ShardSource implements Source {
    /** How long after a read its records count as current. Older ones wait until the cluster has confirmed that none is redacted. */
    private static final long CURRENT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Bounds how much a slow link adds to that time. */
    private static final long ROUND_TRIP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Context context;
    private final EventLoop loop;
    private final Lease lease;
    private final Watch watch;
    private final Outage outage;
    private final Map<Shard, ShardReader> readers = new LinkedHashMap<>();

    /** The shards that may have a task. They take turns. */
    private final Deque<ShardReader> ready = new ArrayDeque<>();

    private Set<Shard> assigned = Set.of();
    private long assignedTo;
    private boolean exists;
    private boolean isDescribing;
    private long describedAt;
    private long roundTripNanos;

    ShardSource(Context context) {
        this.context = context;
        this.loop = context.loop();
        this.lease = new Lease(context);
        this.watch = new Watch(loop, listener -> context.cluster().watch(context.cursor(), listener));
        this.outage = new Outage(context);
    }

    @Override
    public void advance(Engine.Mode mode) {
        long hung = readers.values().stream().filter(ShardReader::isHung).count();
        boolean works = mode == Engine.Mode.RUNNING && hung < context.settings().concurrency();
        if (works) {
            lease.acquire();
        } else {
            watch.stop();
            outage.ended();
        }
        if (!works || !lease.isAlive() || assignedTo != lease.id()) {
            assigned = Set.of();
            watch.dueIn(Duration.ZERO);
        }
        if (works && lease.isAlive() && !isDescribing && !outage.isDelaying() && watch.isDue()) {
            describe();
        }
        readers.forEach((shard, reader) -> reader.advance(assigned.contains(shard), mode == Engine.Mode.STOPPING));
        if (!works && readers.values().stream().allMatch(ShardReader::isQuiet)) {
            lease.release();
        } else {
            lease.keep();
            readers.values().forEach(ShardReader::releaseIfUnwanted);
        }
        readers.values().removeIf(ShardReader::retire);
    }

    private void describe() {
        isDescribing = true;
        watch.reset();
        long sentAt = loop.now();
        long held = lease.id();
        assignedTo = held;
        loop.await(
                exists ? context.describe(false) : context.describe(false).thenCompose(this::create),
                stored -> {
                    isDescribing = false;
                    describedAt = loop.now();
                    roundTripNanos = Math.min(ROUND_TRIP_NANOS_MAX, describedAt - sentAt);
                    described(stored.getShardsList(), held);
                },
                failure -> {
                    isDescribing = false;
                    if (failure.kind() == Kind.INVALID_REQUEST) {
                        throw failure;
                    }
                    outage.failed(failure);
                    watch.dueIn(Duration.ZERO);
                });
    }

    /** Creates the cursor or splits its shards, unless it has enough. Runs outside the lock. */
    private CompletableFuture<DescribeCursorResponse> create(DescribeCursorResponse stored) {
        Settings settings = context.settings();
        if (stored.getShardsCount() >= settings.shards()) {
            return CompletableFuture.completedFuture(stored);
        }
        CompletableFuture<Long> after =
                stored.getShardsCount() == 0 ? context.start() : CompletableFuture.completedFuture(0L);
        if (stored.getShardsCount() > 0 && settings.skipsRemoved()) {
            // A cursor that has missed records cannot be split.
            after = context.skipRemoved(context.cursor()).thenApply(_ -> 0L);
        }
        return after.thenCompose(sequence -> context.cluster()
                        .claim(ClaimCursorRequest.newBuilder()
                                .setCursor(context.cursor().toBuilder()
                                        .setShard(Wire.shard(new Shard(0, settings.shards()))))
                                .setCreateAfter(sequence)
                                .build()))
                .thenCompose(_ -> context.describe(false));
    }

    private void described(List<CursorShard> shards, long held) {
        exists = true;
        outage.ended();
        if (shards.isEmpty()) {
            throw context.deleted();
        }
        if (held != lease.id()) {
            return;
        }
        ShardAssignment assignment = ShardAssignment.of(shards, held, new Random(held + loop.now()));
        assigned = assignment.acquire().stream()
                .map(index -> new Shard(index, shards.size()))
                .collect(Collectors.toSet());
        for (int index = 0; index < shards.size(); index++) {
            Shard shard = new Shard(index, shards.size());
            if (assignment.request().contains(index)) {
                reader(shard).request();
            }
            if (readers.containsKey(shard)
                    || assigned.contains(shard)
                    || shards.get(index).getHolder() == held) {
                reader(shard).observe(shards.get(index));
            }
        }
        watch.start();
        if (!assignment.request().isEmpty()
                || shards.stream().anyMatch(shard -> shard.getHolder() == 0 || shard.getSuccessor() != 0)) {
            watch.dueIn(Watch.POLL_INTERVAL);
        }
    }

    private ShardReader reader(Shard shard) {
        return readers.computeIfAbsent(shard, _ -> new ShardReader(context, this, lease, shard));
    }

    /** Reports that another instance has a shard that was assigned to this one. */
    void refused(Shard shard) {
        assigned = assigned.stream().filter(other -> !other.equals(shard)).collect(Collectors.toSet());
        watch.dueIn(Watch.POLL_INTERVAL);
    }

    /** Returns whether records that were read at this time may be handled. It asks the cluster early, so that a busy shard never waits. */
    boolean isCurrent(long readAt) {
        long age = loop.now() - Math.max(readAt, describedAt);
        if (age > CURRENT_NANOS / 2 && !isDescribing && !watch.isDue()) {
            watch.dueIn(Duration.ZERO);
            loop.wake();
        }
        return age <= CURRENT_NANOS + roundTripNanos;
    }

    void ready(ShardReader reader) {
        ready.addLast(reader);
    }

    @Override
    public @Nullable Task next() {
        Task task = null;
        while (task == null && !ready.isEmpty()) {
            task = ready.removeFirst().next();
        }
        return task;
    }

    @Override
    public boolean hasLeft() {
        return lease.isNone() && readers.isEmpty();
    }

    @Override
    public int activeShards() {
        return (int) readers.values().stream().filter(ShardReader::isActive).count();
    }

    @Override
    public void close() {
        watch.stop();
        readers.values().forEach(ShardReader::close);
    }
}
