package io.cairn.client;

import io.cairn.api.log.DelayedEntries;
import io.cairn.api.log.ListDelayedRequest;
import io.cairn.api.log.ListDelayedResponse;
import io.cairn.client.internal.Wire;
import io.cairn.common.NewRecord;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An append that waits for its time. See {@link Append#delay}.
 *
 * @param log the log that it appends to
 * @param id the number with which {@link Log#cancel} removes it
 * @param due the time before which it is not appended
 * @param records its records
 */
public record DelayedAppend(String log, long id, Instant due, List<NewRecord> records) {
    /** Creates a description with a copy of the list. */
    public DelayedAppend {
        records = List.copyOf(records);
    }

    static Stream<DelayedAppend> of(LogSource source) {
        ListDelayedRequest.Builder logs = ListDelayedRequest.newBuilder();
        ListDelayedRequest first =
                (source.isPrefix() ? logs.setPrefix(source.text()) : logs.setLog(source.text())).build();
        return Stream.iterate(source.calls.delayed(first), Objects::nonNull, page -> next(source, first, page))
                .flatMap(page -> page.getAppendsList().stream())
                .map(DelayedAppend::of)
                .filter(append -> source.tag().isEmpty()
                        || append.records.stream()
                                .anyMatch(record -> record.tags().contains(source.tag())));
    }

    private static @Nullable ListDelayedResponse next(
            LogSource source, ListDelayedRequest first, ListDelayedResponse page) {
        if (!page.getMore()) {
            return null;
        }
        DelayedEntries last = page.getAppends(page.getAppendsCount() - 1);
        return source.calls.delayed(first.toBuilder()
                .setAfterLog(last.getLog())
                .setAfterId(last.getId())
                .build());
    }

    private static DelayedAppend of(DelayedEntries wire) {
        return new DelayedAppend(
                wire.getLog(),
                wire.getId(),
                Instant.ofEpochMilli(wire.getAtMs()),
                wire.getEntriesList().stream()
                        .map(entry -> new NewRecord(
                                Wire.fromWire(entry.getValue()),
                                entry.getHeadersMap(),
                                Set.copyOf(entry.getTagsList())))
                        .toList());
    }
}
