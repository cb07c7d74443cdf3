package io.cairn.simulation;

import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.InternalLimit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What a seed decides for a whole run. */
final class Setup {
    /** The highest shrunken values of the limits that do not count rows. */
    private static final Map<String, Integer> SMALL = Map.of(
            "timers per entry",
            60,
            "wait millis",
            2500,
            "chunk bytes",
            200,
            "held bytes",
            100,
            "discard bytes",
            8000,
            "step bytes",
            4000,
            "backward bytes",
            60,
            "bytes of a take",
            100,
            "scanned rows",
            40);

    final long seed;
    final boolean isTraced;
    final int clusterVersion;
    final boolean isSecured;
    final List<String> logs;
    final double badShare;
    private final double shrunkenShare;
    private final Map<String, Integer> limits = new HashMap<>();

    Setup(long seed, boolean isTraced) {
        Dice dice = new Dice(seed);
        this.seed = seed;
        this.isTraced = isTraced;
        this.clusterVersion = dice.chance(0.15) ? ClusterVersion.V2_0 : ClusterVersion.latest();
        this.isSecured = dice.chance(0.3);
        this.logs = Stream.concat(
                        IntStream.range(0, dice.of(1, 2, 3, 6)).mapToObj(i -> "in/" + i),
                        Stream.of("ro/0", "other").filter(_ -> dice.chance(0.6)))
                .toList();
        this.badShare = dice.of(0, 10, 30, 70) / 100.0;
        this.shrunkenShare = dice.of(0, 50, 90, 100, 100) / 100.0;
    }

    /** Each limit has a seed of its own, because the order of their first uses depends on the script. */
    int choose(InternalLimit limit) {
        return limits.computeIfAbsent(limit.name(), name -> {
            Dice dice = new Dice(seed * 31 + name.hashCode());
            return dice.chance(shrunkenShare)
                    ? (int) dice.between(limit.smallest(), SMALL.getOrDefault(name, limit.smallest() + 4))
                    : limit.standard();
        });
    }

    /** Returns 0 if the store has not used the limit yet. */
    long limit(String name) {
        return limits.getOrDefault(name, 0);
    }

    @Override
    public String toString() {
        return "cluster version " + clusterVersion + (isSecured ? ", with users, " : ", ") + new TreeMap<>(limits);
    }
}
