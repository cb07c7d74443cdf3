package io.cairn.server.logs;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.CursorSummary;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.api.log.TakeJobsResponse;
import io.cairn.server.budget.MemorySpools;
import io.cairn.server.budget.Spool;
import io.cairn.server.rpc.LogErrors;
import io.cairn.server.rpc.ResponseWriter;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.logs.CursorWrite;
import io.cairn.store.logs.GapException;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.TakeJobs;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** The server's own conversions between the messages of {@code log.proto} and the store. */
public final class LogWire {
    private LogWire() {}

    public static void require(ApiError invalid) {
        if (invalid != null) {
            throw invalid.exception();
        }
    }

    public static CursorId cursor(CursorName name) {
        return LogRequests.cursor(name);
    }

    public static CursorWrite claim(ClaimCursorRequest request) {
        require(LogRequests.check(request));
        return LogRequests.operation(request);
    }

    public static TakeJobs take(TakeJobsRequest request, Versions versions) {
        require(QueueRequests.check(request));
        return QueueRequests.operation(request, () -> versions);
    }

    public static TakeJobsResponse taken(View view, TakeJobs command, Outcome.Taken taken) {
        TakeJobsResponse.Builder response = TakeJobsResponse.newBuilder();
        QueueCalls.addJobs(view.logs(), command, taken, response);
        return response.build();
    }

    public static DescribeCursorResponse describe(View view, CursorId cursor) {
        return LogResponses.shards(view, cursor);
    }

    public static List<CursorSummary> list(View view, CursorLags lags) {
        return lags.of(view, _ -> true).stream().map(LogResponses::summary).toList();
    }

    public static RequiredPermission toRead(LogSelector logs) {
        return LogRequests.toRead(logs);
    }

    public static StoredRecord record(LogView.LogRecord record) {
        return RecordPage.labels(record.labels()).toBuilder()
                .setLog(record.log())
                .setPosition(record.position())
                .setSequence(record.sequence())
                .setTimeMs(record.timeMillis())
                .setValue(ByteString.copyFrom(record.bytes().duplicate()))
                .build();
    }

    /** Returns a page as the Java client gets it, with runs of records. */
    public static ReadResponse page(LogReader reader, Bookmark from, int limit) {
        ReadRequest request =
                ReadRequest.newBuilder().setPrefix("").setRuns(true).build();
        try (ResponseWriter out = new ResponseWriter(MemorySpools.create())) {
            Bookmark reached = reader.read(from, new RecordPage(request, limit, 0, _ -> {}, out));
            try (Spool.Reader encoded = out.finish().open()) {
                return ReadResponse.parseFrom(encoded).toBuilder()
                        .setAfter(reached.after())
                        .setChecked(reached.checked())
                        .build();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static ReadResponse read(View view, ReadRequest request) {
        LogReader reader = view.logs().reader(LogRequests.selector(request), request.getTag());
        try {
            return page(reader, reader.seek(LogRequests.start(request), () -> {}), (int) request.getLimit());
        } catch (GapException e) {
            throw LogErrors.of(e.gap());
        }
    }

    public static CursorResponse cursor(Outcome outcome) {
        return LogResponses.cursor(outcome);
    }
}
