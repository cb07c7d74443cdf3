package io.cairn.consensus.membership;

import io.cairn.consensus.SpareStatus;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.store.model.SpareTable;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Derives the {@link SpareStatus} from consecutive views of the cluster's health. Not thread-safe. */
public final class SpareMonitor {
    private final Map<Long, Long> markedNanos = new HashMap<>();
    private SpareTable previous = SpareTable.NONE;
    private Optional<Long> usedNanos = Optional.empty();
    private long notDueNanos;

    /** @param obstacle see {@link TakeoverPolicy#obstacle} */
    public SpareStatus observe(ClusterHealth health, Optional<String> obstacle) {
        long now = health.nanos();
        SpareTable table = health.cluster().spareTable();
        if (!table.spares().isEmpty()) {
            usedNanos = Optional.empty();
        } else if (!previous.spares().isEmpty()
                && (previous.vacancy() != 0 || !previous.replaced().equals(table.replaced()))
                && previous.spares().stream()
                        .anyMatch(spare -> health.cluster().configuration().hasVoter(spare.id()))) {
            usedNanos = Optional.of(now);
        }
        previous = table;
        markedNanos.keySet().retainAll(table.maintenance());
        table.maintenance().forEach(id -> markedNanos.putIfAbsent(id, now));
        notDueNanos = obstacle.isEmpty() ? now : notDueNanos;
        if (!health.ready()) {
            return SpareStatus.of(table.spares().size());
        }
        return new SpareStatus(
                table.spares().size(),
                usedNanos.map(used -> Duration.ofNanos(now - used)),
                Duration.ofNanos(now - notDueNanos),
                obstacle.orElse(""),
                markedNanos.entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, mark -> Duration.ofNanos(now - mark.getValue()))));
    }
}
