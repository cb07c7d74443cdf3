package io.cairn.server.overview;

import io.cairn.api.admin.ProbePeersResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets concurrent callers share one probe, so that clients cannot fill the connections between peers with probes. Thread-safe. */
public final class SharedProbe implements Supplier<CompletableFuture<ProbePeersResponse>> {
    private final Supplier<CompletableFuture<ProbePeersResponse>> probe;
    private @Nullable CompletableFuture<ProbePeersResponse> latest;

    public SharedProbe(Supplier<CompletableFuture<ProbePeersResponse>> probe) {
        this.probe = probe;
    }

    @Override
    public synchronized CompletableFuture<ProbePeersResponse> get() {
        if (latest == null || latest.isDone()) {
            latest = probe.get();
        }
        return latest.copy();
    }
}
