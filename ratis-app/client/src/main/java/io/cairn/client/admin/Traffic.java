package io.cairn.client.admin;

import io.cairn.api.admin.AuthorsRequest;
import io.cairn.api.admin.HistoryEntry;
import io.cairn.api.admin.HistoryRequest;
import io.cairn.api.admin.LoggedRequest;
import io.cairn.api.admin.RequestLogRequest;
import io.cairn.api.admin.RequestLogResponse;
import io.cairn.api.admin.RevisionAuthor;
import io.cairn.api.admin.TopRequest;
import io.cairn.api.admin.TopResponse;
import io.cairn.api.admin.TopRow;
import io.cairn.api.admin.TrafficGrpc;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/**
 * Provides request statistics, request logs and key history. Each peer sees only the requests of its own clients, so
 * the calls return futures that let you query all peers in parallel. The futures follow the contract of
 * {@link io.cairn.client.Kv.Async}. All calls require the root role, and fail with UNIMPLEMENTED against etcd.
 * Thread-safe.
 *
 * <pre>{@code
 * Traffic.Recording<Traffic.Load> top = client.traffic().top(Traffic.Group.PREFIX, 2);
 * top.poll(endpoint, false).join(); // Starts the recording.
 * Thread.sleep(5000);
 * Traffic.Load load = top.poll(endpoint, true).join();
 * }</pre>
 */
public final class Traffic {
    private final Calls calls;

    /** Internal constructor that is not part of the API. Use {@link io.cairn.client.CairnClient#traffic()}. */
    public Traffic(Calls calls) {
        this.calls = calls;
    }

    /** A traffic recording on a peer. It starts with the first poll and stops after 30 s without a poll. */
    @FunctionalInterface
    public interface Recording<T> {
        /**
         * Fetches what the peer at {@code endpoint} has recorded since the previous poll.
         *
         * @param last whether to stop the recording on that peer
         */
        CompletableFuture<T> poll(String endpoint, boolean last);
    }

    /** The attribute by which {@link Traffic#top} groups requests. */
    public enum Group {
        PREFIX,
        KEY,
        USER,
        CLIENT,
        METHOD
    }

    /**
     * The load on one peer.
     *
     * @param period the period that the rows cover, which is zero for the first poll
     */
    public record Load(Duration period, List<LoadRow> rows) {
        public Load {
            rows = List.copyOf(rows);
        }

        private static Load of(TopResponse wire) {
            return new Load(
                    Duration.ofNanos(wire.getNanos()),
                    wire.getRowsList().stream().map(LoadRow::of).toList());
        }
    }

    /**
     * The totals for one group of requests.
     *
     * @param name the group's name. It is empty for requests without a key or a user, and {@code (others)} for requests
     *     that did not fit into the peer's table of groups.
     * @param timed the number of requests included in {@code total} and {@code max}, which excludes stream messages
     * @param total the sum of the latencies
     * @param max the highest latency
     */
    public record LoadRow(
            Bytes name,
            long requests,
            long errors,
            long receivedBytes,
            long sentBytes,
            long timed,
            Duration total,
            Duration max) {
        private static LoadRow of(TopRow wire) {
            return new LoadRow(
                    Wire.fromWire(wire.getName()),
                    wire.getRequests(),
                    wire.getErrors(),
                    wire.getReceivedBytes(),
                    wire.getSentBytes(),
                    wire.getTimed(),
                    Duration.ofNanos(wire.getTotalNanos()),
                    Duration.ofNanos(wire.getMaxNanos()));
        }
    }

    /**
     * The recorded requests to one peer, oldest first.
     *
     * @param dropped the number of matching requests dropped because the peer's buffer was full
     */
    public record RequestLog(List<Request> requests, long dropped) {
        public RequestLog {
            requests = List.copyOf(requests);
        }

        private static RequestLog of(RequestLogResponse wire) {
            return new RequestLog(
                    wire.getRequestsList().stream().map(Request::of).toList(), wire.getDropped());
        }
    }

    /**
     * A recorded request.
     *
     * @param key the request's first key that matches the prefix, truncated to 256 bytes
     * @param rangeEnd the end of the key range, or empty for a single key
     * @param code the name of the gRPC status code
     * @param took the request's latency, or zero for a message of a stream
     */
    public record Request(
            Author author,
            String method,
            Bytes key,
            Bytes rangeEnd,
            String code,
            long receivedBytes,
            long sentBytes,
            Duration took) {
        private static Request of(LoggedRequest wire) {
            return new Request(
                    new Author(Instant.ofEpochMilli(wire.getTimeMs()), wire.getUser(), wire.getClient()),
                    wire.getMethod(),
                    Wire.fromWire(wire.getKey()),
                    Wire.fromWire(wire.getRangeEnd()),
                    wire.getCode(),
                    wire.getReceivedBytes(),
                    wire.getSentBytes(),
                    Duration.ofNanos(wire.getNanos()));
        }
    }

    /**
     * The origin of a request.
     *
     * @param time when the peer responded, according to its own clock
     * @param user the user's name, which is empty while authentication is disabled
     * @param client the client's IP address and port
     */
    public record Author(Instant time, String user, String client) {
        private static Author of(RevisionAuthor wire) {
            return new Author(Instant.ofEpochMilli(wire.getTimeMs()), wire.getUser(), wire.getClient());
        }
    }

    /**
     * One change of a key.
     *
     * @param lease the ID of the lease that a put attached the key to, or 0 for none
     */
    public record Change(long revision, boolean deleted, int valueBytes, long lease) {
        private static Change of(HistoryEntry wire) {
            return new Change(wire.getRevision(), wire.getDeleted(), wire.getValueBytes(), wire.getLease());
        }
    }

    /**
     * Returns a recording that aggregates requests by group.
     *
     * @param depth the number of segments in a prefix. For example, with a depth of 2, {@code /a/b/c/d} counts as
     *     {@code /a/b/}.
     */
    public Recording<Load> top(Group group, int depth) {
        TopRequest request = TopRequest.newBuilder()
                .setId(ThreadLocalRandom.current().nextLong())
                .setGroup(TopRequest.Group.valueOf(group.name()))
                .setDepth(depth)
                .build();
        return (endpoint, last) -> calls.at(
                endpoint,
                TrafficGrpc.getTopMethod(),
                request.toBuilder().setLast(last).build(),
                Load::of);
    }

    /**
     * Returns a recording of the individual requests that match all filters. An empty argument disables its filter.
     *
     * @param client an IP address, with or without a port
     */
    public Recording<RequestLog> requests(Bytes prefix, String client, String user) {
        RequestLogRequest request = RequestLogRequest.newBuilder()
                .setId(ThreadLocalRandom.current().nextLong())
                .setPrefix(Wire.toWire(prefix))
                .setClient(client)
                .setUser(user)
                .build();
        return (endpoint, last) -> calls.at(
                endpoint,
                TrafficGrpc.getRequestLogMethod(),
                request.toBuilder().setLast(last).build(),
                RequestLog::of);
    }

    /**
     * Reads a key's uncompacted changes from any peer, newest first.
     *
     * @param revision the newest revision to include, which must not be compacted, or 0 for the current revision
     * @param limit the maximum number of changes, from 1 to 1000
     */
    public CompletableFuture<List<Change>> history(Bytes key, long revision, int limit) {
        HistoryRequest request = HistoryRequest.newBuilder()
                .setKey(Wire.toWire(key))
                .setRevision(revision)
                .setLimit(limit)
                .build();
        return calls.read(
                TrafficGrpc.getHistoryMethod(),
                request,
                wire -> wire.getChangesList().stream().map(Change::of).toList());
    }

    /**
     * Returns the authors of up to 1000 revisions. The result includes only revisions that were written through the
     * peer at {@code endpoint} and whose authors the peer still remembers.
     */
    public CompletableFuture<Map<Long, Author>> authors(String endpoint, Set<Long> revisions) {
        return calls.at(
                endpoint,
                TrafficGrpc.getAuthorsMethod(),
                AuthorsRequest.newBuilder().addAllRevisions(revisions).build(),
                wire -> wire.getAuthorsList().stream()
                        .collect(Collectors.toMap(RevisionAuthor::getRevision, Author::of)));
    }
}
