package io.cairn.consensus.simulation;

import io.cairn.consensus.raftmodel.ModelRaftLog;
import io.cairn.consensus.snapshot.SnapshotPolicy;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * The settings of one run. They vary widely between seeds, because some bugs need a healthy network and others need a
 * faulty one.
 *
 * @param micros how long requests and faults continue
 * @param requestMicros the longest time between two client requests
 * @param faultMicros the longest time between two faults
 * @param loss the fraction of messages that are lost
 * @param duplication the fraction of requests that arrive twice
 * @param stalls the fraction of messages, syncs and thread switches that take up to {@link #STALL_MICROS}
 * @param distanceMicros the minimum message latency between peers in different zones
 * @param zones the number of zones. Peer n is in zone n modulo this number
 * @param chunks the size of a snapshot
 * @param reads the fraction of requests that are reads. The leader treats followers without readers differently
 */
record Scenario(
        int peers,
        int micros,
        int requestMicros,
        int faultMicros,
        double loss,
        double duplication,
        double stalls,
        int distanceMicros,
        int zones,
        int chunks,
        double reads,
        SnapshotPolicy policy) {
    static final int ELECTION_TIMEOUT_MICROS = 200_000;

    /** Long enough for another leader to be elected and to commit meanwhile. */
    static final int STALL_MICROS = 4 * ELECTION_TIMEOUT_MICROS;

    /** The bytes that each entry adds to the size of the Raft log. This approximates an entry of the workload. */
    static final int ENTRY_BYTES = 64;

    static Scenario draw(SplittableRandom random) {
        long segmentBytes = ModelRaftLog.SEGMENT_ENTRIES * ENTRY_BYTES;
        SnapshotPolicy policy = new SnapshotPolicy(
                oneOf(random, 8, 8, 9, 10) * segmentBytes,
                segmentBytes,
                oneOf(random, 8, 24, 200),
                oneOf(random, 1, 100) * segmentBytes,
                oneOf(random, 4, 12, 30, 200),
                Duration.ofSeconds(2));
        // A few runs are long and have lasting faults, so that requests reach their timeouts.
        boolean lasting = random.nextInt(12) == 0;
        return new Scenario(
                oneOf(random, 3, 3, 5),
                lasting ? 12_000_000 : 4_000_000,
                lasting ? 200_000 : oneOf(random, 25_000, 50_000, 120_000),
                lasting ? 8_000_000 : oneOf(random, 500_000, 1_000_000, 2_000_000),
                oneOf(random, 0, 1, 5) / 100.0,
                oneOf(random, 0, 1, 5) / 100.0,
                oneOf(random, 0, 2, 15) / 1000.0,
                oneOf(random, 0, 0, 4000, 20_000),
                oneOf(random, 2, 5),
                oneOf(random, 1, 4, 40),
                oneOf(random, 40, 40, 40, 1) / 100.0,
                policy);
    }

    private static int oneOf(SplittableRandom random, int... values) {
        return values[random.nextInt(values.length)];
    }

    Duration distance(int from, int to) {
        return Duration.ofNanos(from % zones == to % zones ? 0 : 1000L * distanceMicros);
    }

    int majority() {
        return peers / 2 + 1;
    }

    /** Peers have the ids 1, 2 and so on, which are also their addresses. */
    Configuration configuration() {
        return new Configuration(
                LongStream.rangeClosed(1, peers)
                        .mapToObj(id -> new Participant(id, Long.toString(id), true))
                        .toList(),
                List.of());
    }
}
