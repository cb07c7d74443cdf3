package io.cairn.system.cluster;

import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.check.WatchChecker.Recording;
import io.cairn.server.rpc.WatchClient;
import io.cairn.testkit.Await;
import io.cairn.testkit.PeerProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A client that watches through one peer and, like real clients, resumes where it left off whenever the stream breaks.
 * Records every response.
 */
final class WatchRecorder implements AutoCloseable {
    private static final long POLL_MILLIS = 50;

    private final PeerProcess peer;
    private final WatchCreateRequest request;
    private final List<Recording> recordings = new ArrayList<>();
    private final Thread thread;
    private volatile long next;
    private volatile boolean stop;

    private WatchRecorder(PeerProcess peer, WatchCreateRequest request) {
        this.peer = peer;
        this.request = request;
        this.next = request.getStartRevision();
        this.thread = new Thread(this::run, "watch-of-" + peer.name());
    }

    /** @param request must have a start revision */
    static WatchRecorder start(PeerProcess peer, WatchCreateRequest.Builder request) {
        WatchRecorder recorder = new WatchRecorder(peer, request.build());
        recorder.thread.start();
        return recorder;
    }

    private void run() {
        while (!stop) {
            long from = next;
            List<WatchResponse> received = new ArrayList<>();
            try (WatchClient watch = WatchClient.of(peer.client().channel())) {
                watch.create(request.toBuilder().setStartRevision(from));
                record(watch, received);
            }
            if (!received.isEmpty()) {
                recordings.add(new Recording(request, from, received));
            }
            Await.pause();
        }
    }

    /** Records until the stream ends or the recorder stops. */
    private void record(WatchClient watch, List<WatchResponse> received) {
        while (!stop) {
            WatchResponse response = poll(watch);
            if (response != null) {
                keep(response, received);
            } else if (watch.end.isDone()) {
                return;
            } else {
                watch.progress();
            }
        }
    }

    private static WatchResponse poll(WatchClient watch) {
        try {
            return watch.responses.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private void keep(WatchResponse response, List<WatchResponse> received) {
        if (response.getCreated()) {
            return;
        }
        received.add(response);
        int events = response.getEventsCount();
        if (events > 0) {
            next = response.getEvents(events - 1).getKv().getModRevision() + 1;
        } else if (!response.getCanceled()) {
            next = Math.max(next, response.getHeader().getRevision() + 1);
        }
    }

    /** Waits until everything up to the revision has been received. */
    void awaitRevision(long revision) {
        Await.until(
                () -> "the watch through " + peer.name() + " receives revision " + revision + "; it is at " + next,
                Await.LONG,
                () -> next > revision);
    }

    PeerProcess peer() {
        return peer;
    }

    /** One recording per stream, in order. Stop the recorder first. */
    List<Recording> recordings() {
        return List.copyOf(recordings);
    }

    @Override
    public void close() {
        stop = true;
        Await.termination(thread);
    }
}
