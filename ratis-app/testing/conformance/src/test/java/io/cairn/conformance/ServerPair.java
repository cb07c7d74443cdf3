package io.cairn.conformance;

import com.google.protobuf.Message;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.ResponseHeader;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends the same requests to a real etcd and to Cairn. The responses must match. */
final class ServerPair {
    /** The two normalized responses to one request; {@code explanation} is set when they still differ. */
    record Exchange(
            Message request,
            RpcResult etcd,
            RpcResult cairn,
            @Nullable Difference explanation) {
        boolean same() {
            return etcd.equals(cairn) || explanation != null;
        }

        @Override
        public String toString() {
            return Rpc.taking(request).name() + " " + RpcResult.print(request) + "\n    etcd : " + etcd
                    + "\n    cairn: " + cairn;
        }
    }

    private final ComparedServer etcd;
    private final Set<String> errors = new HashSet<>();
    private final Map<Difference, Integer> allowed = new EnumMap<>(Difference.class);
    private final NavigableSet<Long> compactions = new TreeSet<>();
    private long revision = 1;
    private long exchanges;

    ServerPair(ComparedServer etcd) {
        this.etcd = etcd;
    }

    /** The newest revision that etcd reported. */
    synchronized long revision() {
        return revision;
    }

    synchronized long exchanges() {
        return exchanges;
    }

    /** Every error that both servers have returned so far, as code and message. */
    synchronized Set<String> errors() {
        return Set.copyOf(errors);
    }

    /** How often each known difference explained a mismatch. */
    synchronized Map<Difference, Integer> allowed() {
        return new EnumMap<>(allowed);
    }

    Exchange exchange(Message request, ComparedServer cairn) {
        return start(request, cairn).join();
    }

    /** Sends the request to both servers concurrently. */
    CompletableFuture<Exchange> start(Message request, ComparedServer cairn) {
        return etcd.callAsync(request).thenCombine(cairn.callAsync(request), (a, b) -> compared(request, a, b));
    }

    private synchronized Exchange compared(Message request, RpcResult fromEtcd, RpcResult fromCairn) {
        exchanges++;
        header(fromEtcd).ifPresent(h -> revision = Math.max(revision, h.getRevision()));
        if (request instanceof CompactionRequest compaction && fromEtcd.message() != null) {
            compactions.add(compaction.getRevision());
        }
        RpcResult a = normal(request, fromEtcd);
        RpcResult b = normal(request, fromCairn);
        if (a.equals(b)) {
            if (a.message() == null) {
                errors.add(a.code() + " " + a.text());
            }
            return new Exchange(request, a, b, null);
        }
        Difference explanation = null;
        for (Difference difference : Difference.values()) {
            if (difference.allows(request, a, b, compactions)) {
                explanation = difference;
                allowed.merge(difference, 1, Integer::sum);
                break;
            }
        }
        return new Exchange(request, a, b, explanation);
    }

    /** @param request may contain nested requests at any depth */
    private static RpcResult normal(Message request, RpcResult result) {
        RpcResult normal = Normalizer.of(result);
        return request.toString().contains("keys_only: true") ? Normalizer.withoutLeases(normal) : normal;
    }

    static Optional<ResponseHeader> header(RpcResult result) {
        if (result.message() == null) {
            return Optional.empty();
        }
        var field = result.message().getDescriptorForType().findFieldByName("header");
        return field == null || !result.message().hasField(field)
                ? Optional.empty()
                : Optional.of((ResponseHeader) result.message().getField(field));
    }
}
