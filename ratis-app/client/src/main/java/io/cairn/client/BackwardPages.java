package io.cairn.client;

import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.client.internal.Wire;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the records of a source backwards, one page at a time. */
final class BackwardPages {
    /** The size of the first page. Most readers want only a few records, and each further page may be four times as large. */
    private static final long FIRST_PAGE_RECORDS = 32;

    private BackwardPages() {}

    /** @param from the highest sequence number to return, or 0 for the newest record */
    static Stream<LogRecord> of(LogSource source, long from) {
        return Stream.iterate(read(source, from, FIRST_PAGE_RECORDS), Objects::nonNull, page -> next(source, page))
                .flatMap(page -> records(source, page));
    }

    static CompletableFuture<Optional<LogRecord>> last(LogSource source) {
        return source.calls.read(
                source, request(source, 0, 1), page -> records(source, page).findFirst());
    }

    private static @Nullable ReadResponse next(LogSource source, ReadResponse page) {
        return page.getBackwardsFrom() == 0 ? null : read(source, page.getBackwardsFrom(), 4L * page.getRecordsCount());
    }

    private static ReadResponse read(LogSource source, long from, long limit) {
        return source.page(request(source, from, limit));
    }

    private static ReadRequest.Builder request(LogSource source, long from, long limit) {
        return source.request(Start.OLDEST).setBackwardsFrom(from).setLimit(limit);
    }

    private static Stream<LogRecord> records(LogSource source, ReadResponse page) {
        return page.getRecordsList().stream().map(record -> Wire.record(record, source.text()));
    }
}
