package io.cairn.chaos.load;

import io.cairn.chaos.history.LogCall;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.LogRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks the records that the consumers of a prefix received and copied, across all restores of a run. Thread-safe. */
final class SequenceLedger {
    /** The maximum number of violations to keep. A few examples are enough. */
    private static final int VIOLATIONS_MAX = 10;

    /**
     * The errors that a consumer must never get, because nothing under the prefix is removed and a consumer stops at
     * its first failure.
     */
    private static final Set<Kind> IMPOSSIBLE =
            EnumSet.of(Kind.TRIMMED, Kind.DELETED, Kind.REJECTED, Kind.INVALID_REQUEST);

    private final Map<Long, LogRecord> seen = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    synchronized void saw(LogRecord record) {
        LogRecord first = seen.putIfAbsent(record.sequence(), record);
        if (first != null && !first.equals(record)) {
            add("a sequence number has two meanings: " + first + " and " + record);
        }
    }

    synchronized void failed(CairnException failure) {
        if (IMPOSSIBLE.contains(failure.kind())) {
            add("a consumer failed with " + failure.kind() + ": " + failure.getMessage());
        }
    }

    /**
     * Checks the order and the copies of the records, and returns all violations.
     *
     * @param all the records under the prefix at the end of the run
     * @param copies the copies that the consumers have written
     * @param appends the calls that appended to the prefix, in which each record occurs once
     */
    synchronized List<String> check(List<LogRecord> all, List<String> copies, List<LogCall.Append> appends) {
        all.forEach(this::saw);
        checkOrder(all, appends);
        List<String> locations = all.stream().map(PrefixConsumer::location).toList();
        int differs = Arrays.mismatch(locations.toArray(), copies.toArray());
        if (differs >= 0) {
            add("copy " + (differs + 1) + " of " + locations.size() + " is "
                    + (differs < copies.size() ? copies.get(differs) : "missing") + " instead of "
                    + (differs < locations.size() ? locations.get(differs) : "none"));
        }
        return List.copyOf(violations);
    }

    private void checkOrder(List<LogRecord> all, List<LogCall.Append> appends) {
        Map<String, LogCall.Append> calls = new HashMap<>();
        appends.forEach(append -> append.records().forEach(record -> calls.put(record, append)));
        Map<String, Long> positions = new HashMap<>();
        long sequence = 0;
        long latestCall = Long.MIN_VALUE;
        for (LogRecord record : all) {
            if (record.sequence() <= sequence || record.position() != positions.merge(record.log(), 1L, Long::sum)) {
                add("out of order, or after a gap: " + record);
            }
            sequence = record.sequence();
            LogCall.Append call = calls.get(record.value().text());
            if (call != null && call.ending().applied() == Applied.YES && call.returned() < latestCall) {
                add("acknowledged before an earlier record was sent: " + record);
            }
            latestCall = call == null ? latestCall : Math.max(latestCall, call.called());
        }
    }

    private void add(String violation) {
        if (violations.size() < VIOLATIONS_MAX) {
            violations.add("prefix: " + violation);
        }
    }
}
