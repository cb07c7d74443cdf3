package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseTimeToLiveRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.conformance.ServerPair.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Sends the same random requests to both servers. Writes run one at a time; the reads between two writes run
 * concurrently. Requests go to any Cairn peer, except that those about a peer's local state go to the peer that handled
 * the last write.
 */
final class RandomRun {
    private static final int READS_MAX = 32;

    private final ServerPair pair;
    private final List<ComparedServer> peers;
    private final SeededRandom random;
    private final List<CompletableFuture<Exchange>> reads = new ArrayList<>();
    private ComparedServer wroteLast;

    RandomRun(ServerPair pair, List<ComparedServer> peers, SeededRandom random) {
        this.pair = pair;
        this.peers = peers;
        this.random = random;
        this.wroteLast = peers.get(0);
    }

    /** @throws AssertionError on the first mismatch */
    void exchange(Message request) {
        if (isRead(request)) {
            reads.add(pair.start(request, readsLocalState(request) ? wroteLast : random.one(peers)));
            if (reads.size() >= READS_MAX) {
                finish();
            }
            return;
        }
        finish();
        boolean writes = !(request instanceof TxnRequest txn) || !isReadOnly(txn);
        ComparedServer peer = writes ? random.one(peers) : wroteLast;
        Exchange exchange = pair.exchange(request, peer);
        check(exchange);
        // A peer may reject a request locally, before it has applied writes made through other peers.
        if (exchange.cairn().message() != null) {
            wroteLast = peer;
        }
    }

    /** Waits for in-flight reads. */
    void finish() {
        reads.forEach(read -> check(read.join()));
        reads.clear();
    }

    private void check(Exchange exchange) {
        assertTrue(exchange.same(), () -> random + ", exchange " + pair.exchanges() + ":\n" + exchange);
    }

    private static boolean isRead(Message request) {
        return request instanceof RangeRequest
                || request instanceof HashKVRequest
                || request instanceof StatusRequest
                || request instanceof LeaseLeasesRequest
                || request instanceof LeaseTimeToLiveRequest;
    }

    private static boolean isReadOnly(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .allMatch(RequestOp::hasRequestRange);
    }

    private static boolean readsLocalState(Message request) {
        return !(request instanceof RangeRequest range) || range.getSerializable();
    }
}
