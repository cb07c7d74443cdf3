package io.cairn.server.etcd.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.Event.EventType;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.server.etcd.watch.WatchListener.Rejection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records responses, and accepts events for as long as the test allows. */
final class RecordingWatchListener implements WatchListener {
    final List<WatchResponse> responses = new ArrayList<>();
    final List<RuntimeException> failures = new ArrayList<>();
    /** The number of responses with events that this listener accepts before it reports that it is not ready. */
    int capacity = Integer.MAX_VALUE;
    /** Whether {@code created} and {@code events} throw an exception. */
    boolean broken;

    boolean stopped;

    /** The maximum and the current number of concurrently open responses. */
    int openMax;

    int open;

    /** One watch's responses, excluding the created response, plus stream-wide progress notifications. */
    List<WatchResponse> of(long id) {
        return responses.stream()
                .filter(r -> !r.getCreated() && (r.getWatchId() == id || r.getWatchId() == -1))
                .toList();
    }

    /** Each event formatted as "revision key". */
    List<String> events(long id) {
        return of(id).stream()
                .flatMap(r -> r.getEventsList().stream())
                .map(e -> e.getKv().getModRevision()
                        + (e.getType() == EventType.DELETE ? " del " : " ")
                        + e.getKv().getKey().toStringUtf8())
                .toList();
    }

    private static WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .setWatchId(id);
    }

    private void add(WatchResponse.Builder response) {
        responses.add(response.build());
    }

    @Override
    public boolean ready() {
        return capacity > 0;
    }

    @Override
    public void created(long id, long revision) {
        if (broken) {
            throw new IllegalStateException("broken");
        }
        add(response(id, revision).setCreated(true));
    }

    @Override
    public void ended(long id, Rejection why, long revision) {
        add(response(id, revision).setCanceled(true).setCancelReason(why.name()));
    }

    @Override
    public void rejected(Rejection why, long revision) {
        add(response(-1, revision).setCreated(true).setCanceled(true).setCancelReason(why.name()));
    }

    @Override
    public Response events(long id, long revision, WatchSpec spec) {
        if (broken) {
            throw new IllegalStateException("broken");
        }
        WatchResponse.Builder response = response(id, revision);
        openMax = Math.max(openMax, ++open);
        return new Response() {
            @Override
            public void close() {
                open--;
            }

            @Override
            public void add(SharedEvent event) {
                try {
                    // Parse without copying the array, because many watches may share it.
                    CodedInputStream in = UnsafeByteOperations.unsafeWrap(
                                    event.encoded(spec.previous(), RecordingWatchListener::encode))
                            .newCodedInput();
                    in.enableAliasing(true);
                    response.addEvents(Event.parser().parseFrom(in));
                } catch (InvalidProtocolBufferException e) {
                    throw new AssertionError(e);
                }
            }

            @Override
            public void send() {
                capacity--;
                responses.add(response.build());
            }
        };
    }

    static byte[] encode(io.cairn.store.model.Event event, io.cairn.store.model.@Nullable KeyValue previous) {
        Event.Builder message = Event.newBuilder()
                .setType(event.deleted() ? EventType.DELETE : EventType.PUT)
                .setKv(keyValue(event.kv()));
        if (previous != null) {
            message.setPrevKv(keyValue(previous));
        }
        return message.build().toByteArray();
    }

    private static KeyValue keyValue(io.cairn.store.model.KeyValue kv) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFrom(kv.key().unsafeArray()))
                .setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision())
                .setVersion(kv.version())
                .setValue(ByteString.copyFrom(kv.value().unsafeArray()))
                .setLease(kv.lease())
                .build();
    }

    @Override
    public void progress(long id, long revision) {
        add(response(id, revision));
    }

    @Override
    public void progressOfAll(long revision) {
        add(response(-1, revision));
    }

    @Override
    public void canceled(long id, long revision) {
        add(response(id, revision).setCanceled(true));
    }

    @Override
    public void compacted(long id, long compactedRevision) {
        add(response(id, 0).setCanceled(true).setCompactRevision(compactedRevision));
    }

    @Override
    public void stopped() {
        stopped = true;
    }

    @Override
    public void failed(RuntimeException why) {
        failures.add(why);
    }
}
