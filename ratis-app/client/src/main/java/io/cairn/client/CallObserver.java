package io.cairn.client;

import java.time.Duration;

/**
 * An observer of every call that a client makes, for collecting metrics. The observer runs on the client's callback
 * thread shortly after the call has completed, and should return quickly.
 */
@FunctionalInterface
public interface CallObserver {
    /**
     * Called when an attempt completes. Each retry is reported separately, and so is each request of a batch. Streams, such as watches and lease renewals,
     * are not reported.
     *
     * @param method the gRPC service and method, such as {@code KV/Put} or {@code Log/Append}
     * @param outcome the name of the gRPC status, which is {@code OK} for success
     * @param took the duration of the attempt
     */
    void ended(String method, String outcome, Duration took);
}
