package io.cairn.client;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An atomic append of records with headers and tags, and the conditions under which it succeeds. Pass it to
 * {@link Log#append(Append)} or {@link Op#append(String, Append)}. Start with {@link #of}, and call the methods to get
 * modified copies. Headers, tags and conditions need cluster version 9. Immutable.
 *
 * <pre>{@code
 * TaggedLogs course = client.logs("student/").tagged("course:7");
 * List<LogRecord> enrolled = course.read(Start.OLDEST).toList();
 * if (enrolled.size() < 10) {
 *     NewRecord record = NewRecord.of("enrolled").tag("course:7");
 *     client.log("student/ana").append(Append.of(record).onlyIf(course.unchangedSince(enrolled)));
 * }
 * }</pre>
 *
 * @param records at least one
 * @param position see {@link #at}, or 0 for any
 * @param lastSequence the sequence number that the log's last record must have, or 0 for any
 * @param idempotencyKey see {@link Log#append(List, String)}, or empty for none
 * @param conditions see {@link #onlyIf}
 * @param delay see {@link #delay(Duration)}
 * @param due see {@link #notBefore}
 */
public record Append(
        List<NewRecord> records,
        long position,
        long lastSequence,
        String idempotencyKey,
        List<TagCondition> conditions,
        Optional<Duration> delay,
        Optional<Instant> due) {
    /**
     * Creates an append.
     *
     * @throws IllegalArgumentException if there are no records, or more than 16 conditions
     */
    public Append {
        if (records.isEmpty()) {
            throw new IllegalArgumentException("an append needs at least one record");
        }
        if (conditions.size() > TagCondition.COUNT_MAX) {
            throw new IllegalArgumentException("an append can have at most " + TagCondition.COUNT_MAX + " conditions");
        }
        records = List.copyOf(records);
        conditions = List.copyOf(conditions);
    }

    /** Returns an unconditional append. */
    public static Append of(NewRecord... records) {
        return of(List.of(records));
    }

    /** Returns an unconditional append. */
    public static Append of(List<NewRecord> records) {
        return new Append(records, 0, 0, "", List.of(), Optional.empty(), Optional.empty());
    }

    /** Returns an unconditional append of records without headers and tags. */
    public static Append ofValues(List<Bytes> values) {
        NewRecord[] records = new NewRecord[values.size()];
        int index = 0;
        for (Bytes value : values) {
            records[index++] = NewRecord.of(value);
        }
        return of(records);
    }

    /**
     * Returns a copy that fails with WRONG_POSITION unless the first record gets this position.
     *
     * @throws IllegalArgumentException if the position is less than 1
     */
    public Append at(long first) {
        return new Append(records, Log.checkPosition(first), lastSequence, idempotencyKey, conditions, delay, due);
    }

    /** Returns a copy that fails with WRONG_POSITION unless this is still the log's last record. */
    public Append after(LogRecord last) {
        return new Append(records, position, last.sequence(), idempotencyKey, conditions, delay, due);
    }

    /** Returns a copy with an idempotency key. A repetition must have the same headers and tags, except for the trace context. */
    public Append idempotencyKey(String key) {
        return new Append(records, position, lastSequence, key, conditions, delay, due);
    }

    /**
     * Returns a copy that fails with CONFLICT unless this condition holds, in addition to the earlier ones. In a
     * transaction, the whole transaction fails.
     */
    public Append onlyIf(TagCondition condition) {
        return new Append(
                records,
                position,
                lastSequence,
                idempotencyKey,
                Stream.concat(conditions.stream(), Stream.of(condition)).toList(),
                delay,
                due);
    }

    /**
     * Returns a copy whose records are appended after this time, exactly once, even if the cluster restarts meanwhile. The result
     * of the append then has the position 0, and the ID for {@link Log#cancel} as its sequence number. A delayed append has at most 1 MiB, and
     * fails with INVALID_REQUEST if it has a position, a last record or a condition.
     *
     * @throws IllegalArgumentException if the delay is negative
     */
    public Append delay(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("a delay must not be negative: " + time);
        }
        return new Append(
                records, position, lastSequence, idempotencyKey, conditions, Optional.of(time), Optional.empty());
    }

    /** Like {@link #delay(Duration)}, until the cluster's clock has reached this time. A time in the past is due immediately. */
    public Append notBefore(Instant time) {
        return new Append(
                records, position, lastSequence, idempotencyKey, conditions, Optional.empty(), Optional.of(time));
    }

    /** Returns whether this append has a {@link #delay()} or a {@link #due} time. */
    public boolean isDelayed() {
        return delay.isPresent() || due.isPresent();
    }

    /** Returns a copy in which the records without a trace context have this one. */
    Append traced(Map<String, String> context) {
        if (context.isEmpty()) {
            return this;
        }
        List<NewRecord> traced = new ArrayList<>(records.size());
        for (NewRecord record : records) {
            Map<String, String> headers = new HashMap<>(record.headers());
            headers.putAll(headers.containsKey(NewRecord.TRACE_PARENT) ? Map.of() : context);
            traced.add(new NewRecord(record.value(), headers, record.tags()));
        }
        return new Append(traced, position, lastSequence, idempotencyKey, conditions, delay, due);
    }
}
