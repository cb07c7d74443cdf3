package io.cairn.etcd.watch;

import com.google.protobuf.CodedOutputStream;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.etcd.budget.Spool;
import io.cairn.etcd.budget.Spools;
import io.cairn.etcd.kv.KvResponses;
import io.cairn.etcd.rpc.EtcdError;
import io.cairn.etcd.rpc.Headers;
import io.cairn.etcd.watch.WatchListener.Rejection;
import io.cairn.statemachine.KeyValue;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds watch responses that match etcd's. */
public final class WatchMessages {
    /** The watch id of responses that concern all watches of a stream, or none. */
    private static final long NO_ID = -1;

    private final Headers headers;
    private final int fragmentBytesMax;
    private final Spools spools;

    /** @param fragmentBytesMax the size at which a message is fragmented, for clients that request it */
    WatchMessages(Headers headers, int fragmentBytesMax, Spools spools) {
        this.spools = spools;
        this.headers = headers;
        this.fragmentBytesMax = fragmentBytesMax;
    }

    WatchResponse created(long id, long revision) {
        return response(id, revision).setCreated(true).build();
    }

    WatchResponse rejected(Rejection why, long revision) {
        return response(NO_ID, revision)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(text(why))
                .build();
    }

    WatchResponse ended(long id, Rejection why, long revision) {
        return response(id, revision)
                .setCanceled(true)
                .setCancelReason(text(why))
                .build();
    }

    /** The client-facing error if the rejection is an auth failure, otherwise null. */
    public static @Nullable EtcdError denied(Rejection why) {
        return switch (why) {
            case NO_USER -> EtcdError.USER_NAME_EMPTY;
            case LOGGED_OUT -> EtcdError.INVALID_TOKEN;
            case DENIED -> EtcdError.PERMISSION_DENIED;
            case EMPTY_RANGE, DUPLICATE_ID, COMPACTED, TOO_MANY -> null;
        };
    }

    private static String text(Rejection why) {
        return switch (why) {
            // Clients match on these texts, which are in grpc-go's format.
            case NO_USER -> "rpc error: code = InvalidArgument desc = " + EtcdError.USER_NAME_EMPTY.text();
            case LOGGED_OUT -> "rpc error: code = Unauthenticated desc = " + EtcdError.INVALID_TOKEN.text();
            case DENIED -> "rpc error: code = PermissionDenied desc = " + EtcdError.PERMISSION_DENIED.text();
            case EMPTY_RANGE -> "mvcc: watcher range is empty";
            case DUPLICATE_ID -> "mvcc: duplicate watch ID provided on the WatchStream";
            case COMPACTED -> EtcdError.COMPACTED.text();
            case TOO_MANY -> "cairn: this peer has as many watches as it can hold";
        };
    }

    WatchResponse progress(long id, long revision) {
        return response(id, revision).build();
    }

    WatchResponse progressOfAll(long revision) {
        return progress(NO_ID, revision);
    }

    WatchResponse canceled(long id, long revision) {
        return response(id, revision).setCanceled(true).build();
    }

    /** As in etcd, has no header revision and no cancel reason. */
    WatchResponse compacted(long id, long compactedRevision) {
        return response(id, 0)
                .setCanceled(true)
                .setCompactRevision(compactedRevision)
                .build();
    }

    /** @param sink receives the encoded messages in order */
    WatchListener.Response events(long id, long revision, WatchSpec spec, Consumer<Spool> sink) {
        long fragmentBytes = spec.fragment() ? fragmentBytesMax : Long.MAX_VALUE;
        return new EventsResponse(spools, response(id, revision).build(), spec.previous(), fragmentBytes, sink);
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(headers.at(revision)).setWatchId(id);
    }

    /** The event as a field of a response. */
    static byte[] encode(io.cairn.statemachine.Event event, @Nullable KeyValue previous) {
        Event.Builder message = Event.newBuilder()
                .setType(event.deleted() ? Event.EventType.DELETE : Event.EventType.PUT)
                .setKv(KvResponses.keyValue(event.kv()));
        if (previous != null) {
            message.setPrevKv(KvResponses.keyValue(previous));
        }
        Event built = message.build();
        byte[] bytes = new byte[CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, built)];
        try {
            CodedOutputStream.newInstance(bytes).writeMessage(WatchResponse.EVENTS_FIELD_NUMBER, built);
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        return bytes;
    }
}
