package io.cairn.client;

import java.time.Duration;

/** Observes every call a client makes, for metrics. Runs on the client's callback thread shortly after the call has ended, and should be fast. */
@FunctionalInterface
public interface CallObserver {
    /**
     * Called when an attempt ends. Each retry is reported separately; streams, such as watches, are not reported.
     *
     * @param method service and method of etcd's API, such as {@code KV/Put}
     * @param outcome name of the gRPC status, {@code OK} for success
     */
    void ended(String method, String outcome, Duration took);
}
