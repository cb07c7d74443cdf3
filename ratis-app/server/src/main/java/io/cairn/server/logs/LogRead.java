package io.cairn.server.logs;

import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.server.budget.Spool;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ResponseWriter;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import io.cairn.store.logs.GapException;
import io.cairn.store.logs.LogReader;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.LogSelector;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** One request for a page of records, in a call of its own or in a batch. */
public record LogRead(ServiceContext context, Caller caller, ReadRequest request) {
    /** The most that a batch reads for one request. Each row that is examined counts as {@link #ROW_BYTES} more. */
    private static final int SMALL_BYTES_MAX = 32 << 10;

    private static final int ROW_BYTES = 64;

    /**
     * Writes the response to a valid request.
     *
     * @param counter receives the size of each row that is examined, and may throw to abort
     */
    void encode(View view, LongConsumer counter, ResponseWriter out) {
        LogSelector logs = LogRequests.selector(request);
        caller.check(view, LogRequests.toRead(logs));
        LogReader reader = view.logs().reader(logs, request.getTag());
        RecordPage page = new RecordPage(request, request.getLimit(), 0, counter, out);
        Runnable examined = () -> counter.accept(0);
        ReadResponse.Builder rest = ReadResponse.newBuilder()
                .setClusterId(context.peer().clusterId())
                .setEnd(reader.end());
        if (request.hasBackwardsFrom()) {
            long from = request.getBackwardsFrom() == 0 ? reader.end() : request.getBackwardsFrom();
            rest.setBackwardsFrom(reader.readBackwards(from, examined, page));
        } else {
            Bookmark reached = reader.read(reader.seek(LogRequests.start(request), examined), page);
            rest.setAfter(reached.after()).setChecked(reached.checked());
        }
        out.merge((logs.isPrefix()
                        ? rest
                        : rest.setLog(LogResponses.summary(view.logs().info(logs.text()))))
                .build());
    }

    /** Returns the response if the read is small and succeeds. A call of its own finds out the rest. Blocks on the disk. */
    public Optional<ReadResponse> ifSmall(View view) {
        if (request.hasPrefix() || !request.getTag().isEmpty() || LogRequests.check(request) != null) {
            return Optional.empty();
        }
        AtomicLong bytes = new AtomicLong();
        try (ResponseWriter out = new ResponseWriter(context.replies().spools().create())) {
            encode(
                    view,
                    row -> {
                        if (bytes.addAndGet(row + ROW_BYTES) > SMALL_BYTES_MAX) {
                            throw Status.RESOURCE_EXHAUSTED.asRuntimeException();
                        }
                    },
                    out);
            try (Spool.Reader encoded = out.finish().open()) {
                return Optional.of(ReadResponse.parseFrom(encoded.readNBytes((int) encoded.remaining())));
            }
        } catch (GapException | StatusRuntimeException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
