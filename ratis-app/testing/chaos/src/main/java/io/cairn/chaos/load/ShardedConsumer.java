package io.cairn.chaos.load;

import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorShard;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Delivery;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a consumer with shards, which copies the location of each record under a prefix to another log. The
 * instance joins, pauses and leaves at random. It also loses its lease without notice, like a process that has hung and
 * then continues. The handlers of all instances fail for a while, as if their database were down.
 */
final class ShardedConsumer implements Actor {
    static final String CURSOR = "sharded-copier";
    static final ConsumerOptions OPTIONS = ConsumerOptions.DEFAULTS
            .shards(4)
            .maxBackoff(Duration.ofMillis(500))
            .takeoverTimeout(Duration.ofSeconds(3));
    private static final Duration PACE = Duration.ofSeconds(1);

    /** Each kind of change happens with a chance of one in this many per iteration. */
    private static final int CHANGE_ONE_IN = 10;

    /** One in this many records is rejected at first, one calls the cluster, and one cannot be gathered. */
    private static final int UNUSUAL_ONE_IN = 101;

    private static final String INVALID_LOG = "";

    private final LogCaller caller;
    private final ClusterUnderTest cluster;
    private final String prefix;
    private final String copies;
    private final Random random;
    private final HandlerOutage outage;
    private @Nullable CursorConsumer consumer;
    private @Nullable CairnClient client;

    ShardedConsumer(
            LogCaller caller,
            ClusterUnderTest cluster,
            String prefix,
            String copies,
            HandlerOutage outage,
            Random random) {
        this.outage = outage;
        this.caller = caller;
        this.cluster = cluster;
        this.prefix = prefix;
        this.copies = copies;
        this.random = random;
    }

    @Override
    public Duration act() {
        CursorConsumer running = consumer;
        if (running == null || running.stopped().isDone() || !caller.client().equals(client)) {
            client = caller.client();
            consumer = start(client, prefix, copies, outage);
            return PACE;
        }
        switch (random.nextInt(CHANGE_ONE_IN)) {
            case 0 -> running.stop();
            case 1 -> running.pause();
            case 2 -> revokeALease();
            default -> running.resume();
        }
        return PACE;
    }

    /** Starts an instance, which runs until its client is closed. */
    static CursorConsumer start(CairnClient client, String prefix, String copies, HandlerOutage outage) {
        return client.logs(prefix).consume(CURSOR, OPTIONS, Codec.BYTES, (value, delivery) -> {
            outage.check();
            return handle(client, delivery, copies);
        });
    }

    /** Most copies are gathered into shared commits. A few records do each of the things that end such a commit. */
    private static List<Op> handle(CairnClient client, Delivery delivery, String copies) {
        Op copy = copy(List.of(delivery.record()), copies).get(0);
        long kind = delivery.record().sequence() % UNUSUAL_ONE_IN;
        if (kind == 0 && delivery.rejection().isEmpty()) {
            return List.of(copy, Op.append(INVALID_LOG, Bytes.EMPTY));
        }
        if (kind == 1) {
            client.log(copies).info();
        }
        return List.of(kind == 2 ? Op.txn(Txn.when().then(copy)) : copy);
    }

    static List<Op> copy(List<LogRecord> records, String copies) {
        return List.of(Op.append(
                copies,
                records.stream().map(PrefixConsumer::location).map(Bytes::utf8).toList()));
    }

    private void revokeALease() {
        CursorName name =
                CursorName.newBuilder().setPrefix(prefix).setName(CURSOR).build();
        PeerClient peer =
                cluster.peers().get(random.nextInt(cluster.peers().size())).client();
        try {
            List<CursorShard> shards = peer.logs(PACE).describeCursor(name).getShardsList();
            if (!shards.isEmpty()) {
                caller.client()
                        .leases()
                        .revoke(shards.get(random.nextInt(shards.size())).getHolder());
            }
        } catch (StatusRuntimeException | CairnException unavailable) {
            // A later iteration tries again.
        }
    }

    /** Returns a violation unless each log's records were copied exactly once, and in order. */
    static List<String> check(List<LogRecord> all, List<String> copied) {
        Function<String, String> logOf = location -> location.split(" ")[1];
        Map<String, List<String>> expected =
                all.stream().map(PrefixConsumer::location).collect(Collectors.groupingBy(logOf));
        Map<String, List<String>> actual = copied.stream().collect(Collectors.groupingBy(logOf));
        return Stream.concat(expected.keySet().stream(), actual.keySet().stream())
                .distinct()
                .filter(log -> !Objects.equals(expected.get(log), actual.get(log)))
                .map(log -> "sharded consumer: the "
                        + expected.getOrDefault(log, List.of()).size() + " records of " + log
                        + " were not copied exactly once and in order; there are "
                        + actual.getOrDefault(log, List.of()).size() + " copies")
                .toList();
    }

    @Override
    public void close() {
        caller.close();
    }
}
