package io.cairn.server.rpc;

import io.cairn.consensus.Requester;
import io.cairn.server.budget.Spool;
import io.cairn.server.rpc.Replies.Encoder;
import io.cairn.server.rpc.Workers.Lane;
import io.cairn.store.View;
import io.grpc.stub.StreamObserver;
import java.util.Objects;

/**
 * A read of unknown size, which is retried in the next larger {@link Workers.Lane} whenever it exceeds the size limit
 * of its current lane. Owns its view, so that every attempt reads the same state.
 */
final class EncodedRead {
    private final Replies replies;
    private final View view;
    private final Requester requester;
    private final StreamObserver<?> call;
    private final Encoder encoder;
    private boolean viewClosed;

    EncodedRead(Replies replies, View view, Requester requester, StreamObserver<?> call, Encoder encoder) {
        this.replies = replies;
        this.view = view;
        this.requester = requester;
        this.call = call;
        this.encoder = encoder;
    }

    void queue(Lane lane) {
        try {
            replies.lane(lane, requester.client()).execute(() -> attempt(lane));
        } catch (RuntimeException e) {
            view.close();
            replies.fail(call, e);
        }
    }

    private void attempt(Lane lane) {
        ReadAttempt attempt = new ReadAttempt(lane, replies.spools(), requester.cancellation());
        long since = System.nanoTime();
        try (ResponseWriter out = new ResponseWriter(attempt.spool())) {
            attempt.checkCancelled();
            encoder.encode(view, attempt, out);
            try (Spool.Reader message = out.finish().open()) {
                closeView();
                replies.logIfSlow(since, () -> "a response of " + message.remaining() + " bytes");
                SpooledStream.send(message.spool(), call);
                call.onCompleted();
            }
        } catch (ReadAttempt.LaneExceededException tooLarge) {
            queue(Objects.requireNonNull(lane.next()));
        } catch (RuntimeException | Error e) {
            closeView();
            replies.fail(call, e);
        }
    }

    private void closeView() {
        if (!viewClosed) {
            viewClosed = true;
            view.close();
        }
    }
}
