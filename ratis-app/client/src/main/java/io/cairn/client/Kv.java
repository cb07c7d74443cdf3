package io.cairn.client;

import io.cairn.api.admin.RevisionAtRequest;
import io.cairn.api.admin.RevisionAtResponse;
import io.cairn.api.admin.TimesOfRequest;
import io.cairn.api.admin.TrafficGrpc;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.DeleteRangeResponse;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.ResponseOp;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes keys, and runs transactions. Reads are linearizable unless their options allow stale results, as
 * {@link GetOptions#serializable()} does. Thread-safe.
 *
 * <pre>{@code
 * Kv kv = client.kv();
 * kv.put("config/limit", "100");
 * Optional<KeyValue> limit = kv.get("config/limit");
 * List<KeyValue> config = kv.getAll("config/");
 * kv.delete("config/limit");
 * }</pre>
 *
 * <p>Methods block, and throw a {@link CairnException} on failure. Each request to the cluster takes at most the
 * client's request timeout, unless the method has its own timeout. Most methods send one request. The same rules apply
 * to {@link Leases}, {@link io.cairn.client.admin.Members}, {@link io.cairn.client.admin.Auth},
 * {@link io.cairn.client.admin.Maintenance}, {@link io.cairn.client.admin.Status} and
 * {@link io.cairn.client.admin.Snapshots}. Each of these classes has an {@code async()} view whose methods return
 * futures instead of blocking.
 */
public final class Kv {
    private final Async async;

    Kv(Calls calls, KvCalls keys) {
        this.async = new Async(calls, keys);
    }

    /**
     * The result of one operation. For a get, put or delete within a transaction, only the revision of the header is
     * set.
     */
    public sealed interface OpResult {
        /** Returns the response header, which identifies the responding member and the store's revision. */
        Header header();
    }

    /**
     * The result of a read.
     *
     * @param header the response header, with the store's current revision rather than the revision that was read
     * @param kvs the keys found, in the requested order
     * @param more whether more keys match than the limit allowed
     * @param count the number of keys in the range, regardless of limit and filters
     */
    public record GetResult(Header header, List<KeyValue> kvs, boolean more, long count) implements OpResult {
        public GetResult {
            kvs = List.copyOf(kvs);
        }

        /** Returns the first key found, or empty if there is none. */
        public Optional<KeyValue> first() {
            return kvs.stream().findFirst();
        }

        static GetResult of(RangeResponse wire) {
            return new GetResult(
                    Wire.header(wire.getHeader()), KeyValue.all(wire.getKvsList()), wire.getMore(), wire.getCount());
        }
    }

    /**
     * The result of a put.
     *
     * @param header the response header, with the revision of the put
     * @param previous the key before the put, if it existed and {@link PutOptions#prevKv()} was set
     */
    public record PutResult(Header header, Optional<KeyValue> previous) implements OpResult {
        static PutResult of(PutResponse wire) {
            return new PutResult(
                    Wire.header(wire.getHeader()),
                    wire.hasPrevKv() ? Optional.of(KeyValue.of(wire.getPrevKv())) : Optional.empty());
        }
    }

    /**
     * The result of a delete.
     *
     * @param header the response header, with the revision of the delete (of its last part, if it was split), or the
     *     current revision if nothing was deleted
     * @param deleted the number of keys deleted
     * @param previous the deleted keys, if {@link DeleteOptions#prevKv()} was set
     */
    public record DeleteResult(Header header, long deleted, List<KeyValue> previous) implements OpResult {
        public DeleteResult {
            previous = List.copyOf(previous);
        }

        static DeleteResult of(DeleteRangeResponse wire) {
            return new DeleteResult(
                    Wire.header(wire.getHeader()), wire.getDeleted(), KeyValue.all(wire.getPrevKvsList()));
        }
    }

    /**
     * The result of {@link Op#append}.
     *
     * @param header the header of the transaction
     * @param position the position of the first record
     * @param sequence the sequence number of the last record, as in {@link Sequenced#sequence}
     */
    public record AppendResult(Header header, long position, long sequence) implements OpResult {}

    /**
     * The result of {@link Op#trim}.
     *
     * @param header the header of the transaction
     * @param log the state of the log after the trim
     */
    public record TrimResult(Header header, Log.Info log) implements OpResult {}

    /**
     * The result of {@link Cursor#movePast}.
     *
     * @param header the header of the outermost transaction
     */
    public record MoveResult(Header header) implements OpResult {}

    /**
     * The result of a state machine command in a transaction.
     *
     * @param header the header of the transaction
     * @param result the result that the state machine returned
     * @param sequence the sequence number of the last record that the command appended, as in
     *     {@link Sequenced#sequence}
     */
    public record SubmitResult(Header header, Bytes result, long sequence) implements OpResult {}

    /**
     * The result of a transaction.
     *
     * @param header the response header, with the revision of the transaction, or the current revision if it changed
     *     nothing
     * @param succeeded whether all conditions were true
     * @param results one result for each operation of the branch that ran, in order
     */
    public record TxnResult(Header header, boolean succeeded, List<OpResult> results) implements OpResult {
        public TxnResult {
            results = List.copyOf(results);
        }

        static TxnResult of(TxnResponse wire) {
            return of(wire, Wire.header(wire.getHeader()));
        }

        /**
         * Converts a response.
         *
         * @param outermost the header for operations whose responses have none
         */
        private static TxnResult of(TxnResponse wire, Header outermost) {
            List<OpResult> results = wire.getResponsesList().stream()
                    .map(op -> result(op, outermost))
                    .toList();
            return new TxnResult(Wire.header(wire.getHeader()), wire.getSucceeded(), results);
        }

        private static OpResult result(ResponseOp wire, Header header) {
            return switch (wire.getResponseCase()) {
                case RESPONSE_RANGE -> GetResult.of(wire.getResponseRange());
                case RESPONSE_PUT -> PutResult.of(wire.getResponsePut());
                case RESPONSE_DELETE_RANGE -> DeleteResult.of(wire.getResponseDeleteRange());
                case RESPONSE_TXN -> of(wire.getResponseTxn(), header);
                case RESPONSE_APPEND ->
                    new AppendResult(
                            header,
                            wire.getResponseAppend().getPosition(),
                            Sequenced.orUnknown(
                                    wire.getResponseAppend().hasSequence(),
                                    wire.getResponseAppend().getSequence()));
                case RESPONSE_TRIM -> new TrimResult(header, Log.Info.of(wire.getResponseTrim()));
                case RESPONSE_MOVE_CURSOR -> new MoveResult(header);
                case RESPONSE_SUBMIT ->
                    new SubmitResult(
                            header,
                            Wire.fromWire(wire.getResponseSubmit().getResult()),
                            Sequenced.orUnknown(
                                    wire.getResponseSubmit().hasSequence(),
                                    wire.getResponseSubmit().getSequence()));
                case RESPONSE_NOT_SET ->
                    throw new IllegalStateException("the server sent an operation without a result");
            };
        }
    }

    /** Returns the asynchronous view of this API, whose methods return futures. */
    public Async async() {
        return async;
    }

    /** Reads one key. Returns empty if the key does not exist. */
    public Optional<KeyValue> get(String key) {
        return Calls.await(async.get(key));
    }

    /** Reads one key. Returns empty if the key does not exist. */
    public Optional<KeyValue> get(Bytes key) {
        return Calls.await(async.get(key));
    }

    /** Reads every key that starts with {@code prefix}, in ascending order. */
    public List<KeyValue> getAll(String prefix) {
        return Calls.await(async.getAll(prefix));
    }

    /** Reads a range of keys, all at the same revision. */
    public GetResult range(KeyRange range, GetOptions options) {
        return Calls.await(async.range(range, options));
    }

    /**
     * Reads a range of any size in ascending order, and fetches pages as the stream is consumed. The first page is read
     * immediately, and all later pages are read at the same revision. The stream fails with COMPACTED if that revision
     * is compacted during the scan. The stream is not thread-safe.
     *
     * @param pageSize the number of keys per request, at least 1
     */
    public Stream<KeyValue> scan(KeyRange range, int pageSize) {
        return Pages.of(this, range, pageSize);
    }

    /**
     * Returns the revision that represents the store's state at the given time. This is the newest revision created
     * before the start of that second, according to the cluster's clock. For example, 12:00:05.700 selects the newest
     * revision created before 12:00:05.000. For a time in the future, the result is the current revision. Fails with
     * FAILED_PRECONDITION if the revision is compacted or not known, and with UNIMPLEMENTED against etcd.
     */
    public long revisionAt(Instant time) {
        return Calls.await(async.revisionAt(time));
    }

    /**
     * Returns the creation times of up to 1000 revisions, rounded down to the second. Omits revisions whose time is not
     * known, which may include compacted revisions. Fails with UNIMPLEMENTED against etcd.
     */
    public Map<Long, Instant> timesOf(Set<Long> revisions) {
        return Calls.await(async.timesOf(revisions));
    }

    /** Returns a typed view of the same keys that converts values with {@code codec}. */
    public <V> TypedKv<V> typed(Codec<V> codec) {
        return new TypedKv<>(this, Objects.requireNonNull(codec, "codec"));
    }

    /** Writes one key, replacing its value if the key exists. */
    public PutResult put(String key, String value) {
        return Calls.await(async.put(key, value));
    }

    /** Writes one key, replacing its value if the key exists. */
    public PutResult put(Bytes key, Bytes value) {
        return Calls.await(async.put(key, value));
    }

    /** Writes one key with the given options, for example to attach it to a lease. */
    public PutResult put(Bytes key, Bytes value, PutOptions options) {
        return Calls.await(async.put(key, value, options));
    }

    /** Deletes one key if it exists. */
    public DeleteResult delete(String key) {
        return Calls.await(async.delete(key));
    }

    /**
     * Deletes a range of keys. The delete uses a single revision if the cluster has enough memory for that.
     *
     * <p>Otherwise the client deletes the range in parts, in ascending order, which requires permission to read the
     * range. Each part has its own revision and its own request timeout. If a part fails, the earlier parts stay
     * deleted, and the exception's {@code applied()} is UNKNOWN. For a delete that is always atomic, use a {@link Txn}.
     */
    public DeleteResult delete(KeyRange range, DeleteOptions options) {
        return Calls.await(async.delete(range, options));
    }

    /** Runs a transaction atomically. {@link TxnResult#succeeded()} reports whether its conditions were true. */
    public TxnResult commit(Txn txn) {
        return Calls.await(async.commit(txn));
    }

    /**
     * Compacts the history of the keys, which discards revisions below {@code revision}. Disk space is freed in the
     * background.
     */
    public Header compact(long revision) {
        return Calls.await(async.compact(revision));
    }

    /**
     * Compacts the history of the keys, which discards revisions below {@code revision}.
     *
     * @param physical whether to wait until disk space is freed
     */
    public Header compact(long revision, boolean physical) {
        return Calls.await(async.compact(revision, physical));
    }

    /**
     * The asynchronous variant of {@link Kv}. The following contract applies to every {@code Async} class of the
     * client:
     *
     * <ul>
     *   <li>The timeouts are the same as for the blocking methods. A future fails only with a {@link CairnException},
     *       except that a closed client causes an {@link IllegalStateException}.
     *   <li>Callbacks run on the client's callback thread, or on a thread that waits for the future. They never run on
     *       a network thread, so they may block, call the client and close it.
     *   <li>Short callbacks run one at a time. While a callback blocks, another thread runs the next callback. If
     *       65,536 callbacks are waiting, a new call blocks its caller until the backlog shrinks, for at most the
     *       request timeout.
     *   <li>Cancelling a future abandons the call, but a write may still be applied. Cancelling a derived future, such
     *       as the result of {@code thenApply}, does not cancel the call.
     * </ul>
     */
    public static final class Async {
        private final Calls calls;
        private final KvCalls keys;

        private Async(Calls calls, KvCalls keys) {
            this.keys = keys;
            this.calls = calls;
        }

        /** See {@link Kv#get(String)}. */
        public CompletableFuture<Optional<KeyValue>> get(String key) {
            return get(Bytes.utf8(key));
        }

        /** See {@link Kv#get(Bytes)}. */
        public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
            return calls.startRead(() -> read(KeyRange.key(key), GetOptions.DEFAULTS), GetResult::first);
        }

        /** See {@link Kv#getAll(String)}. */
        public CompletableFuture<List<KeyValue>> getAll(String prefix) {
            return calls.startRead(() -> read(KeyRange.prefix(prefix), GetOptions.DEFAULTS), GetResult::kvs);
        }

        /** See {@link Kv#range(KeyRange, GetOptions)}. */
        public CompletableFuture<GetResult> range(KeyRange range, GetOptions options) {
            return calls.startRead(() -> keys.read(range, options), GetResult::of);
        }

        private CompletableFuture<GetResult> read(KeyRange range, GetOptions options) {
            return Calls.mapped(keys.read(range, options), GetResult::of);
        }

        /** See {@link Kv#revisionAt(Instant)}. */
        public CompletableFuture<Long> revisionAt(Instant time) {
            return calls.read(
                    TrafficGrpc.getRevisionAtMethod(),
                    RevisionAtRequest.newBuilder()
                            .setTimeMs(time.toEpochMilli())
                            .build(),
                    RevisionAtResponse::getRevision);
        }

        /** See {@link Kv#timesOf(Set)}. */
        public CompletableFuture<Map<Long, Instant>> timesOf(Set<Long> revisions) {
            return calls.read(
                    TrafficGrpc.getTimesOfMethod(),
                    TimesOfRequest.newBuilder().addAllRevisions(revisions).build(),
                    wire -> wire.getTimesMsMap().entrySet().stream()
                            .collect(Collectors.toMap(
                                    Map.Entry::getKey, time -> Instant.ofEpochMilli(time.getValue()))));
        }

        /** See {@link Kv#put(String, String)}. */
        public CompletableFuture<PutResult> put(String key, String value) {
            return put(Bytes.utf8(key), Bytes.utf8(value));
        }

        /** See {@link Kv#put(Bytes, Bytes)}. */
        public CompletableFuture<PutResult> put(Bytes key, Bytes value) {
            return put(key, value, PutOptions.DEFAULTS);
        }

        /** See {@link Kv#put(Bytes, Bytes, PutOptions)}. */
        public CompletableFuture<PutResult> put(Bytes key, Bytes value, PutOptions options) {
            return calls.startWrite(() -> keys.put(options.request(key, value)), PutResult::of);
        }

        /** See {@link Kv#delete(String)}. */
        public CompletableFuture<DeleteResult> delete(String key) {
            return delete(KeyRange.key(key), DeleteOptions.DEFAULTS);
        }

        /** See {@link Kv#delete(KeyRange, DeleteOptions)}. */
        public CompletableFuture<DeleteResult> delete(KeyRange range, DeleteOptions options) {
            return calls.startWrite(
                    () -> new RangeDelete(this::read, part -> deleteAtOnce(part, options)).start(range),
                    Function.identity());
        }

        private CompletableFuture<DeleteResult> deleteAtOnce(KeyRange range, DeleteOptions options) {
            return Calls.mapped(keys.delete(options.request(range)), DeleteResult::of);
        }

        /** See {@link Kv#commit(Txn)}. */
        public CompletableFuture<TxnResult> commit(Txn txn) {
            return txn.readsOnly()
                    ? calls.startRead(() -> keys.read(KVGrpc.getTxnMethod(), txn.request()), TxnResult::of)
                    : calls.startWrite(() -> keys.write(txn), TxnResult::of);
        }

        /** See {@link Kv#compact(long)}. */
        public CompletableFuture<Header> compact(long revision) {
            return compact(revision, false);
        }

        /** See {@link Kv#compact(long, boolean)}. */
        public CompletableFuture<Header> compact(long revision, boolean physical) {
            CompactionRequest request = CompactionRequest.newBuilder()
                    .setRevision(revision)
                    .setPhysical(physical)
                    .build();
            return calls.write(KVGrpc.getCompactMethod(), request, r -> Wire.header(r.getHeader()));
        }
    }
}
