package io.cairn.chaos.check;

import io.cairn.chaos.history.LogCall;
import io.cairn.chaos.history.LogCall.Append;
import io.cairn.chaos.history.LogCall.Extent;
import io.cairn.chaos.history.LogCall.Read;
import io.cairn.chaos.history.LogCall.Read.Reader;
import io.cairn.chaos.history.LogCall.Stored;
import io.cairn.client.CairnException.Applied;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The calls that concern one log, and the contents of the log that they reveal. Records that were trimmed before any
 * client read them are unknown.
 */
final class LogHistory {
    private final List<LogCall> calls;
    private final NavigableMap<Long, Stored> records = new TreeMap<>();
    private final Map<String, Long> positions = new HashMap<>();
    private final Map<String, Append> appends = new HashMap<>();
    private final RisingBound next = new RisingBound();

    /** @param calls the calls that concern the log, at least one */
    LogHistory(List<LogCall> calls) {
        this.calls = List.copyOf(calls);
        for (Append append : all(Append.class)) {
            append.records().forEach(record -> appends.put(record, append));
            int added =
                    append.ending().applied() == Applied.YES ? append.records().size() : 0;
            next.raise(append.returned(), append.ending().position() + added);
        }
        all(Extent.class).forEach(extent -> next.raise(extent.returned(), extent.next()));
        all(Read.class).forEach(read -> read.records().forEach(record -> add(record, read.returned())));
    }

    private void add(Stored record, long seen) {
        records.putIfAbsent(record.position(), record);
        positions.putIfAbsent(record.value(), record.position());
        // A batch is atomic, so a reader that sees one of its records proves that the other records exist too.
        Append append = appends.get(record.value());
        int rest =
                append == null ? 1 : append.records().size() - append.records().indexOf(record.value());
        next.raise(seen, record.position() + rest);
    }

    String name() {
        return calls.get(0).log();
    }

    <C extends LogCall> List<C> all(Class<C> kind) {
        return calls.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Returns the records in order of position, each as its first reader received it. */
    Collection<Stored> records() {
        return records.values();
    }

    @Nullable
    Stored at(long position) {
        return records.get(position);
    }

    /** Returns the call that sent this record, or null if there is none. */
    @Nullable
    Append appendOf(Stored record) {
        return appends.get(record.value());
    }

    /**
     * Returns the position of the append's first record, according to the response or else to the readers. Returns 0 if
     * the position is unknown.
     */
    long position(Append append) {
        if (append.ending().applied() == Applied.YES && append.ending().position() > 0) {
            return append.ending().position();
        }
        for (int i = 0; i < append.records().size(); i++) {
            Long read = positions.get(append.records().get(i));
            if (read != null) {
                return read - i;
            }
        }
        return 0;
    }

    /** Returns the highest next position that any client knew of before the given time. */
    long nextBefore(long time) {
        return next.before(time);
    }

    /** Returns whether the run ended in this timeline and read the log to its end. */
    boolean isFinal() {
        return all(Read.class).stream()
                .anyMatch(read -> read.reader() == Reader.FINAL && read.error().isEmpty());
    }
}
