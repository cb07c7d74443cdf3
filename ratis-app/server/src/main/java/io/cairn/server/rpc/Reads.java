package io.cairn.server.rpc;

import io.cairn.consensus.TooStaleException;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.View;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.Versions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The interface through which services read. Callers must close the views. Thread-safe; never blocks. */
public interface Reads {
    /**
     * Returns a view that holds every write acknowledged before the call, on whichever peer; fails with
     * {@link UnavailableException}. May complete on an RPC thread or the apply thread, so callbacks need their own
     * executor.
     */
    CompletableFuture<View> linearizable();

    /** Like {@link #linearizable}; see {@link io.cairn.consensus.ReadBarrier#heartbeat}. */
    default CompletableFuture<View> heartbeat(List<String> logPrefixes) {
        return linearizable();
    }

    /**
     * Returns the local view, if it includes every write acknowledged up to {@code atMost} ago. If this peer cannot
     * prove that locally, it queries the leader for up to one second, then fails with {@link TooStaleException}.
     */
    CompletableFuture<View> fresh(Duration atMost);

    /** Returns the token signing key in the local state, or null if authentication is off. Cheap. */
    @Nullable
    TokenKey tokenKey();

    /** Returns the current local view: possibly stale, but always consistent. */
    View local();

    /** Returns the versions in the local state. The cluster's may be higher. */
    default Versions versions() {
        try (View view = local()) {
            return view.versions();
        } catch (UnavailableException noState) {
            return Versions.INITIAL;
        }
    }

    /**
     * Returns whether a call of the state machine keeps this peer from applying entries, so that only {@link #local}
     * can succeed.
     */
    default boolean isStalled() {
        return false;
    }
}
