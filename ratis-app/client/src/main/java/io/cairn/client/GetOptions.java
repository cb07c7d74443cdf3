package io.cairn.client;

import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeRequest.SortOrder;
import io.cairn.api.etcd.RangeRequest.SortTarget;
import io.grpc.Metadata;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Options of a read. Immutable: every method returns a changed copy. */
public final class GetOptions {
    /** A linearizable read of the whole range at the current revision, ascending by key. */
    public static final GetOptions DEFAULTS = new GetOptions(RangeRequest.getDefaultInstance(), null, 0);

    private static final Metadata.Key<String> MAX_STALENESS =
            Metadata.Key.of("cairn-max-staleness-ms", Metadata.ASCII_STRING_MARSHALLER);

    private final RangeRequest template;
    private final @Nullable Duration maxStaleness;
    private final long minRevision;

    /** The field to sort the results by. Keys that compare equal come in no particular order. */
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

    /** Returns at most {@code limit} keys; 0 for no limit. {@link Kv.GetResult#more()} tells whether there are more. */
    public GetOptions limit(long limit) {
        return with(template.toBuilder().setLimit(limit));
    }

    /**
     * Reads the store as of {@code revision}; 0 for the current one. Fails with COMPACTED or FUTURE_REVISION if the
     * revision is outside the retained history.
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

    /** Takes the first keys up to the limit, then sorts those by {@code target}. */
    public GetOptions sortedAfterLimit(SortBy target) {
        return with(template.toBuilder().setSortOrder(SortOrder.NONE).setSortTarget(wire(target)));
    }

    /** Leaves out the values. */
    public GetOptions keysOnly() {
        return with(template.toBuilder().setKeysOnly(true));
    }

    /** Returns only {@link Kv.GetResult#count()}, which ignores limit and revision filters. */
    public GetOptions countOnly() {
        return with(template.toBuilder().setCountOnly(true));
    }

    /** Reads from the local state of the peer that responds. Fast and needs no majority, but may be stale. */
    public GetOptions serializable() {
        return new GetOptions(template.toBuilder().setSerializable(true).build(), null, minRevision);
    }

    /**
     * Like {@link #serializable()}, but with bounded staleness: the result includes every write that was acknowledged
     * more than {@code maxStaleness} before the read. A peer that cannot guarantee this is skipped; if no peer can
     * within the request timeout, the read fails with UNAVAILABLE.
     *
     * @param maxStaleness 0 or more, in whole milliseconds
     */
    public GetOptions serializable(Duration maxStaleness) {
        if (maxStaleness.isNegative()) {
            throw new IllegalArgumentException("staleness cannot be negative: " + maxStaleness);
        }
        return new GetOptions(template.toBuilder().setSerializable(true).build(), maxStaleness, minRevision);
    }

    /**
     * Like {@link #serializable()}, but the result includes all writes up to {@code revision}, such as the caller's
     * last write. If the peer is behind, the read is retried as a linearizable read. Fails with FUTURE_REVISION if the
     * cluster itself has not reached that revision.
     */
    public GetOptions notOlderThan(long revision) {
        return new GetOptions(template.toBuilder().setSerializable(true).build(), maxStaleness, revision);
    }

    /** Returns only keys last written at revisions {@code min} to {@code max}, inclusive; 0 means no bound. */
    public GetOptions modifiedBetween(long min, long max) {
        return with(template.toBuilder().setMinModRevision(min).setMaxModRevision(max));
    }

    /** Returns only keys created at revisions {@code min} to {@code max}, inclusive; 0 means no bound. */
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
            headers.put(MAX_STALENESS, Long.toString(maxStaleness.toMillis()));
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
