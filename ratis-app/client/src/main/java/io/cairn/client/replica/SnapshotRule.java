package io.cairn.client.replica;

import io.cairn.client.Log;
import io.cairn.client.replica.SavedState.Seal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a snapshot is due, so that a snapshot costs no more to write than the commands that it replaces.
 *
 * @param bytesMin the minimum total size of the commands between two snapshots, however small the state is
 * @param quiet the minimum time between the last write to a snapshot log and the next snapshot. A replica may lag this
 *     long without having to reload its state, and a writer may pause this long before another writer takes over.
 */
record SnapshotRule(long bytesMin, Duration quiet) {
    /**
     * The default rule. 1 MiB of commands replays quickly, and a quiet period of 10 s is longer than the default
     * timeout of a write.
     */
    static final SnapshotRule DEFAULT = new SnapshotRule(1 << 20, Duration.ofSeconds(10));

    /**
     * The bytes counted for each command in addition to its length, since even an empty command takes space and time.
     */
    static final int COMMAND_OVERHEAD = 32;

    /**
     * Returns whether a snapshot is due.
     *
     * @param logs the snapshot logs, from {@link SnapshotPair#survey}
     * @param now the time of the last command, because the leader's clock is the only clock that all replicas share
     */
    boolean isDue(Log.Info commands, List<SnapshotLog> logs, Instant now) {
        Optional<Seal> newest = logs.stream()
                .flatMap(log -> log.seal().stream())
                .filter(seal -> seal.position() < commands.next())
                .findFirst();
        long count = commands.next() - 1 - newest.map(Seal::position).orElse(0L);
        long average = commands.bytes() / Math.max(1, commands.next() - commands.first());
        return count * (average + COMMAND_OVERHEAD)
                        >= Math.max(bytesMin, newest.map(Seal::bytes).orElse(0L))
                && logs.stream().noneMatch(log -> log.written().plus(quiet).isAfter(now));
    }
}
