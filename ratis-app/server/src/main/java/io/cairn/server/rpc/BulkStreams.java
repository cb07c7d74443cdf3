package io.cairn.server.rpc;

import io.cairn.common.concurrent.DaemonThreads;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends each backup or export on a dedicated thread. A stalled client blocks only its own stream, until a timeout. */
public final class BulkStreams {
    /** The time after which a client that reads nothing is dropped, because its snapshot holds disk space. */
    public static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    /**
     * The number of unsent bytes at which the sender pauses. It lets the sender read ahead of the network. With gRPC's
     * default of 32 KiB, reading and sending would alternate for every chunk instead of overlapping.
     */
    private static final int UNSENT_BYTES_MAX = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(BulkStreams.class);

    /** @param dataLossSuffix the text that is appended to the reason why a backup could not be read */
    public record Errors(Status stopping, Status tooMany, Status stalled, String dataLossSuffix) {}

    /** Writes a backup to its call and completes the call. */
    public interface Body<B> {
        void send(B backup, Readiness client) throws Exception;
    }

    /** The flow control of one call. */
    public interface Readiness {
        /** Blocks until the client accepts another message; false if the call has ended. */
        boolean await() throws InterruptedException;
    }

    private final String subject;
    private final Errors errors;
    private final Replies replies;
    private final ThreadPoolExecutor threads;

    /** @param subject what is sent, for the names of threads and for the log */
    public BulkStreams(String subject, int streamsMax, Errors errors, Replies replies) {
        this.subject = subject;
        this.errors = errors;
        this.replies = replies;
        this.threads = new ThreadPoolExecutor(
                0, streamsMax, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), DaemonThreads.named("cairn-" + subject));
    }

    /** Sends the backup once it is open, and closes it in any case. Call from the gRPC handler. */
    public <B> void send(
            ServerCallStreamObserver<?> call, CompletableFuture<B> opened, Consumer<B> close, Body<B> body) {
        Semaphore ready = new Semaphore(0);
        call.setOnReadyThreshold(UNSENT_BYTES_MAX);
        call.setOnReadyHandler(ready::release);
        call.setOnCancelHandler(ready::release);
        opened.whenComplete((backup, error) -> {
            if (error != null) {
                replies.fail(call, error);
                return;
            }
            try {
                threads.execute(() -> run(call, backup, close, body, ready));
            } catch (RejectedExecutionException e) {
                close.accept(backup);
                replies.fail(call, (threads.isShutdown() ? errors.stopping() : errors.tooMany()).asRuntimeException());
            }
        });
    }

    private <B> void run(ServerCallStreamObserver<?> call, B backup, Consumer<B> close, Body<B> body, Semaphore ready) {
        try {
            try {
                body.send(backup, () -> awaitReady(call, ready));
            } finally {
                close.accept(backup);
            }
        } catch (ClosedByInterruptException | InterruptedIOException | InterruptedException e) {
            Thread.currentThread().interrupt();
            replies.fail(call, errors.stopping().asRuntimeException());
        } catch (IOException e) {
            LOG.error("{} aborted: {}", subject, e.getMessage());
            String text = "cairn: " + e.getMessage() + errors.dataLossSuffix();
            replies.fail(call, Status.DATA_LOSS.withDescription(text).asRuntimeException());
        } catch (Exception e) {
            replies.fail(call, e);
        }
    }

    private boolean awaitReady(ServerCallStreamObserver<?> call, Semaphore ready) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        while (!call.isCancelled() && !call.isReady()) {
            if (!ready.tryAcquire(STALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("{} aborted: its client read nothing for {}", subject, STALL_TIMEOUT);
                replies.fail(call, errors.stalled().asRuntimeException());
                return false;
            }
        }
        return !call.isCancelled();
    }

    /** Aborts the streams in progress and rejects new ones. */
    public void stop() {
        threads.shutdownNow();
    }
}
