package io.cairn.client;

import io.cairn.api.channel.StalenessHeader;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeRequest.SortOrder;
import io.cairn.api.etcd.RangeRequest.SortTarget;
import io.grpc.Metadata;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of a read. Instances are immutable, and every method returns a modified copy.
 *
 * <pre>{@code
 * GetOptions newestTen = GetOptions.DEFAULTS.descending(GetOptions.SortBy.MOD_REVISION).limit(10);
 * List<KeyValue> jobs = client.kv().range(KeyRange.prefix("jobs/"), newestTen).kvs();
 * }</pre>
 */
public final class GetOptions {
    /** The default options, which read the whole range linearizably at the current revision, in ascending key order. */
    public static final GetOptions DEFAULTS = new GetOptions(RangeRequest.getDefaultInstance(), null, 0);

    private final RangeRequest template;
    private final @Nullable Duration maxStaleness;
    private final long minRevision;

    /** The field to sort the results by. Keys that compare equal are returned in no particular order. */
    public enum SortBy {
        KEY,
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE
    }

    private GetOptions(RangeRequest template, @Nullable Duration maxStaleness, long minRevision) {
        this.template = template;
        this.maxStaleness = maxStaleness;
        this.minRevision = minRevision;
    }

    /**
     * Limits the result to {@code limit} keys, where 0 means no limit. {@link Kv.GetResult#more()} reports whether
     * there are more keys.
     */
    public GetOptions limit(long limit) {
        return with(template.toBuilder().setLimit(limit));
    }

    /**
     * Reads the store as of {@code revision}, where 0 means the current revision. The read fails with COMPACTED or
     * FUTURE_REVISION if the revision is outside the retained history.
     */
    public GetOptions revision(long revision) {
        return with(template.toBuilder().setRevision(revision));
    }

    /** Sorts in ascending order before the limit applies. */
    public GetOptions ascending(SortBy target) {
        return with(template.toBuilder().setSortOrder(SortOrder.ASCEND).setSortTarget(wire(target)));
    }

    /** Sorts in descending order before the limit applies. */
    public GetOptions descending(SortBy target) {
        return with(template.toBuilder().setSortOrder(SortOrder.DESCEND).setSortTarget(wire(target)));
    }

    /**
     * Sorts only the first keys of the range by {@code target}, in ascending order, as etcd does for a request without
     * a sort order. For example, with a limit of 10, the read loads the first 11 keys in key order, sorts them, and
     * returns the first ten. With a revision filter, the read sorts all matching keys before the limit applies.
     */
    public GetOptions sortedAfterLimit(SortBy target) {
        return with(template.toBuilder().setSortOrder(SortOrder.NONE).setSortTarget(wire(target)));
    }

    /** Omits the values from the result. */
    public GetOptions keysOnly() {
        return with(template.toBuilder().setKeysOnly(true));
    }

    /** Reads only {@link Kv.GetResult#count()}, which ignores the limit and the revision filters. */
    public GetOptions countOnly() {
        return with(template.toBuilder().setCountOnly(true));
    }

    /**
     * Reads from the local state of the peer that responds. Such a read is fast and needs no majority, but its result
     * may be stale.
     */
    public GetOptions serializable() {
        return new GetOptions(template.toBuilder().setSerializable(true).build(), null, minRevision);
    }

    /**
     * Like {@link #serializable()}, but with bounded staleness. The result includes every write that was acknowledged
     * more than {@code maxStaleness} before the read. For example, with a bound of 5 seconds, a read at 12:00:05 sees
     * every write that was acknowledged before 12:00:00. The client skips a peer that cannot guarantee this bound. If
     * no peer can guarantee it within the request timeout, the read fails with UNAVAILABLE.
     *
     * @param maxStaleness the bound, in whole milliseconds
     * @throws IllegalArgumentException if the bound is negative
     */
    public GetOptions serializable(Duration maxStaleness) {
        if (maxStaleness.isNegative()) {
            throw new IllegalArgumentException("staleness cannot be negative: " + maxStaleness);
        }
        return new GetOptions(template.toBuilder().setSerializable(true).build(), maxStaleness, minRevision);
    }

    /**
     * Like {@link #serializable()}, but the result includes all writes up to {@code revision}, such as the revision of
     * the caller's last write. If the peer is behind, the read is retried as a linearizable read. The read fails with
     * FUTURE_REVISION if the cluster itself has not reached that revision.
     */
    public GetOptions notOlderThan(long revision) {
        return new GetOptions(template.toBuilder().setSerializable(true).build(), maxStaleness, revision);
    }

    /**
     * Selects only the keys that were last written at a revision from {@code min} to {@code max}, inclusive. A bound of
     * 0 means no bound.
     */
    public GetOptions modifiedBetween(long min, long max) {
        return with(template.toBuilder().setMinModRevision(min).setMaxModRevision(max));
    }

    /**
     * Selects only the keys that were created at a revision from {@code min} to {@code max}, inclusive. A bound of 0
     * means no bound.
     */
    public GetOptions createdBetween(long min, long max) {
        return with(template.toBuilder().setMinCreateRevision(min).setMaxCreateRevision(max));
    }

    RangeRequest request(KeyRange range) {
        return template.toBuilder()
                .setKey(range.wireStart())
                .setRangeEnd(range.wireEnd())
                .build();
    }

    boolean isSerializable() {
        return template.getSerializable();
    }

    boolean boundsStaleness() {
        return maxStaleness != null || minRevision > 0;
    }

    long minRevision() {
        return minRevision;
    }

    /** Returns gRPC headers that carry the options for which etcd's request has no field. */
    Metadata headers() {
        Metadata headers = new Metadata();
        if (maxStaleness != null) {
            headers.put(StalenessHeader.KEY, Long.toString(maxStaleness.toMillis()));
        }
        return headers;
    }

    private GetOptions with(RangeRequest.Builder changed) {
        return new GetOptions(changed.build(), maxStaleness, minRevision);
    }

    private static SortTarget wire(SortBy target) {
        return switch (target) {
            case KEY -> SortTarget.KEY;
            case VERSION -> SortTarget.VERSION;
            case CREATE_REVISION -> SortTarget.CREATE;
            case MOD_REVISION -> SortTarget.MOD;
            case VALUE -> SortTarget.VALUE;
        };
    }
}
