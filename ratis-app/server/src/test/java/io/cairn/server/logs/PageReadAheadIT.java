package io.cairn.server.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.ReadRequest;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.rpc.StoreServer;
import io.cairn.server.rpc.TestServer;
import io.cairn.testkit.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Observes what a peer holds for subscribers that read nothing. */
class PageReadAheadIT {
    private static final int PAGE_BYTES = 1 << 20;
    private static final int RECORD_BYTES = 32 << 10;
    private static final int PAGES = 4;
    private static final int WINDOW_BYTES = 64 << 10;

    @TempDir
    Path directory;

    private final PortBudgets budgets = TestBudgets.ample();
    private StoreServer run;
    private ManagedChannel stalled;

    @BeforeEach
    void fill() throws IOException {
        run = new StoreServer(directory, new TestServer(budgets, Integer.MAX_VALUE));
        stalled = run.server.channel(WINDOW_BYTES);
        for (int bytes = 0; bytes < PAGES * PAGE_BYTES; bytes += RECORD_BYTES) {
            run.server
                    .logs()
                    .append(AppendRequest.newBuilder()
                            .setLog("l")
                            .addRecords(ByteString.copyFrom(new byte[RECORD_BYTES]))
                            .build());
        }
    }

    @AfterEach
    void close() {
        stalled.shutdownNow();
        run.close();
    }

    @Test
    void shouldReadOnePageWhileAnotherIsSent() {
        subscribe();

        awaitPages(2, 0);
        stalled.shutdownNow();
        Await.until("the memory is returned", () -> budgets.responses().used() == 0);
    }

    @Test
    void shouldReadNoPageAheadWhileMemoryIsScarce() {
        long taken = budgets.responses().limit() / 2;
        budgets.responses().charge(taken);

        subscribe();

        awaitPages(1, taken);
    }

    @Test
    void shouldShortenTheTurnsWhileSeveralConnectionsSend() {
        int alone = budgets.turns().turnBytes();
        subscribe();
        awaitPages(2, 0);
        assertEquals(alone, budgets.turns().turnBytes());

        ManagedChannel first = stalled;
        try {
            stalled = run.server.channel(WINDOW_BYTES);
            subscribe();
            Await.until("two share the round", () -> budgets.turns().turnBytes() == alone / 2);
        } finally {
            first.shutdownNow();
        }
        Await.until("the second is alone", () -> budgets.turns().turnBytes() == alone);
    }

    private void subscribe() {
        ClientCall<FollowRequest, FollowResponse> call =
                stalled.newCall(LogGrpc.getFollowMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(FollowRequest.newBuilder()
                .setId(1)
                .setPageBytes(PAGE_BYTES)
                .setPagesAhead(PageWindow.PAGES_MAX)
                .setCreate(ReadRequest.newBuilder().setLog("l").setFrom(1))
                .build());
    }

    /** Reading the log on another call gives the peer time to read a page too many. */
    private void awaitPages(int expected, long otherBytes) {
        Await.until(expected + " pages are held", () -> pagesHeld(otherBytes) >= expected);
        for (int position = 1; position <= PAGES * PAGE_BYTES / RECORD_BYTES; position++) {
            run.server
                    .logs()
                    .read(ReadRequest.newBuilder()
                            .setLog("l")
                            .setFrom(position)
                            .setLimit(1)
                            .build());
        }
        assertEquals(expected, pagesHeld(otherBytes));
    }

    private long pagesHeld(long otherBytes) {
        return Math.round((double) (budgets.responses().used() - otherBytes) / PAGE_BYTES);
    }
}
