package io.cairn.store.cluster;

import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.Member;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The deduplication table that ensures a batch executes at most once. It has one row per member. Immutable. */
public record DedupTable(Map<Long, DedupEntry> rows) {
    public static final DedupTable NONE = new DedupTable(Map.of());

    public @Nullable DedupEntry row(long origin) {
        return rows.get(origin);
    }

    /** Returns why the batch must be skipped, or null to execute it. */
    public BatchResult.@Nullable SkipReason skipReason(Batch batch) {
        DedupEntry row = row(batch.origin());
        if (row == null) {
            return BatchResult.SkipReason.UNKNOWN_ORIGIN;
        }
        if (batch.incarnation() != row.incarnation()) {
            return batch.incarnation() < row.incarnation() ? BatchResult.SkipReason.OLD_INCARNATION : null;
        }
        if (batch.nonce() != row.nonce()) {
            return BatchResult.SkipReason.CLONED;
        }
        return batch.sequence() <= row.sequence() ? BatchResult.SkipReason.DUPLICATE : null;
    }

    public DedupTable with(DedupEntry row) {
        Map<Long, DedupEntry> next = new HashMap<>(rows);
        next.put(row.origin(), row);
        return new DedupTable(next);
    }

    /**
     * Returns a table with exactly one row per member. A batch whose origin has no row is skipped, so a late duplicate
     * from a removed member cannot run again.
     */
    public DedupTable with(ClusterMetadata clusterMetadata) {
        Map<Long, DedupEntry> next = new HashMap<>();
        for (Member member : clusterMetadata.members()) {
            DedupEntry old = row(member.id());
            next.put(member.id(), old == null ? new DedupEntry(member.id(), 0, 0, 0) : old);
        }
        return new DedupTable(next);
    }
}
