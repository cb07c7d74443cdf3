package io.cairn.chaos.fault;

import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Checks progress while a fault lasts. It keeps sending requests through each healthy peer, and each request must
 * succeed within a time limit, including retries. One thread controls it.
 */
final class ProgressCheck implements AutoCloseable {
    /** The pause between requests, which keeps the check's own load small. */
    private static final Duration PACE = Duration.ofMillis(100);

    private final Duration limit;
    private final Map<String, Probe> probes = new ConcurrentHashMap<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final AtomicLong longestNanos = new AtomicLong();

    /**
     * A kind of request.
     *
     * @param attempt sends it once with the given timeout, and throws {@link StatusRuntimeException} if it fails
     */
    record Request(String name, Consumer<Duration> attempt) {}

    ProgressCheck(Duration limit) {
        this.limit = limit;
    }

    /** Starts sending these requests round-robin, on a dedicated thread. */
    void watch(String peer, List<Request> requests) {
        Probe probe = new Probe(peer, requests);
        probes.put(peer, probe);
        Thread thread = new Thread(probe::run, "progress-" + peer);
        thread.setDaemon(true);
        thread.start();
    }

    /** Exempts a peer from the check, because it is about to be stopped or removed. */
    void exempt(String peer) {
        probes.remove(peer);
    }

    /** Waits until every request has succeeded through every peer once more. Returns false after a violation. */
    boolean awaitProgress() {
        long now = System.nanoTime();
        Await.until(
                "the progress check has a result",
                () -> !violations.isEmpty() || probes.values().stream().allMatch(probe -> probe.servedSince - now > 0));
        return violations.isEmpty();
    }

    /** Returns the violations, at most one line for each peer. */
    List<String> violations() {
        return List.copyOf(violations);
    }

    /** Returns the longest time that a successful request took. */
    Duration longestWait() {
        return Duration.ofNanos(longestNanos.get());
    }

    @Override
    public void close() {
        probes.clear();
    }

    private final class Probe {
        private final String peer;
        private final List<Request> requests;

        /** The start time of the latest round in which all requests succeeded. */
        private volatile long servedSince = System.nanoTime();

        Probe(String peer, List<Request> requests) {
            this.peer = peer;
            this.requests = requests;
        }

        void run() {
            long began = System.nanoTime();
            while (requests.stream().allMatch(this::succeeds)) {
                servedSince = began;
                Await.pause(PACE);
                began = System.nanoTime();
            }
        }

        private boolean succeeds(Request request) {
            long began = System.nanoTime();
            String failure = "";
            while (probes.containsKey(peer)) {
                Duration left = limit.minusNanos(System.nanoTime() - began);
                if (left.isNegative()) {
                    violations.add("no " + request.name() + " through " + peer + " succeeded within " + limit.toMillis()
                            + " ms (" + failure + ")");
                    return false;
                }
                try {
                    request.attempt().accept(left);
                    longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
                    return true;
                } catch (StatusRuntimeException e) {
                    failure = e.getStatus().getCode().name();
                    Await.pause(PACE);
                }
            }
            return false;
        }
    }
}
