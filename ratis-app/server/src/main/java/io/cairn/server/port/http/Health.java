package io.cairn.server.port.http;

import com.google.gson.JsonObject;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.port.http.Exchange.Request;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.Reads;
import io.cairn.store.View;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.FaultException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** Checks whether this peer can serve linearizable or local reads. */
record Health(PeerInfo peer, Reads reads) implements Page.Source {
    /**
     * The timeout of the linearizable read of a health check. Probes time out after a few seconds, and the thread must
     * be free again by then.
     */
    private static final long READ_DEADLINE_MILLIS = 3000;

    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    /**
     * Serves etcd's /health. With {@code serializable=true}, the check needs no leader. With {@code exclude=NOSPACE},
     * it ignores NOSPACE alarms.
     */
    @Override
    public Page.Response respond(Request request) {
        String reason = alarm(type -> !request.values("exclude").contains(type.name()));
        if (reason.isEmpty()) {
            reason = request.values("serializable").contains("true") ? rangeError(serializableRead()) : clusterReason();
        }
        JsonObject body = new JsonObject();
        body.addProperty("health", Boolean.toString(reason.isEmpty()));
        body.addProperty("reason", reason);
        return new Page.Response(reason.isEmpty() ? OK : UNAVAILABLE, Page.JSON, body + "\n");
    }

    /** Returns the failure reason if a CORRUPT alarm is active, otherwise empty. */
    String corruption() {
        return alarm(type -> type == Alarm.Type.CORRUPT);
    }

    private String alarm(Predicate<Alarm.Type> counts) {
        try (View view = reads.local()) {
            return view.alarms().stream()
                    .map(Alarm::type)
                    .filter(counts)
                    .findFirst()
                    .map(type -> "ALARM " + type)
                    .orElse("");
        } catch (UnavailableException | FaultException unreadable) {
            // The read check that follows reports this better.
            return "";
        }
    }

    private String clusterReason() {
        return peer.leaderId() == 0 ? "RAFT NO LEADER" : rangeError(linearizableRead());
    }

    private static String rangeError(String failed) {
        return failed.isEmpty() ? "" : "RANGE ERROR:" + failed;
    }

    /** Returns the reason why a local read fails, or empty if it succeeds. */
    String serializableRead() {
        try (View view = reads.local()) {
            return view.revision() > 0 ? "" : "no state";
        } catch (UnavailableException e) {
            return e.reason().name();
        } catch (FaultException e) {
            return e.getMessage() == null ? "fault" : e.getMessage();
        }
    }

    /** Returns the reason why a linearizable read fails, or empty if it succeeds. */
    String linearizableRead() {
        CompletableFuture<View> read = reads.linearizable();
        try {
            read.get(READ_DEADLINE_MILLIS, TimeUnit.MILLISECONDS).close();
            return "";
        } catch (TimeoutException e) {
            // The view may still arrive, and must then be closed.
            read.thenAccept(View::close);
            return "timed out after " + READ_DEADLINE_MILLIS + " ms";
        } catch (ExecutionException | CancellationException e) {
            return e.getCause() instanceof UnavailableException unavailable
                    ? unavailable.reason().name()
                    : "failed: " + e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "stopping";
        }
    }
}
