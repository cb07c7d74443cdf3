package io.cairn.server.etcd.kv;

import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.ResponseOp;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.server.rpc.ReadAttempt;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ResponseWriter;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import io.cairn.store.command.Operation;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Encodes the results of ranges key by key as it reads them, so that their size is not limited by the heap. */
record RangeEncoder(View view, ReadAttempt attempt, ServiceContext context) {
    /** Writes a {@link RangeResponse}, and returns its outcome without the keys. */
    Outcome range(Range range, ResponseWriter out) {
        return range(range, context.header(view.revision()), out);
    }

    /**
     * Writes the {@link TxnResponse} of a transaction that has only ranges, and returns its outcome without the keys.
     */
    Outcome txn(Txn txn, ResponseWriter out) {
        Outcome.Txn branch = (Outcome.Txn) Replies.accepted(view.branch(txn, this::examined));
        out.merge(TxnResponse.newBuilder()
                .setHeader(context.header(view.revision()))
                .setSucceeded(branch.succeeded())
                .build());
        List<Outcome> outcomes = new ArrayList<>();
        for (Operation operation : branch.succeeded() ? txn.success() : txn.failure()) {
            try (ResponseWriter inner = new ResponseWriter(attempt.spool())) {
                outcomes.add(range((Range) operation, KvResponses.innerHeader(view.revision()), inner));
                out.add(inner, TxnResponse.RESPONSES_FIELD_NUMBER, ResponseOp.RESPONSE_RANGE_FIELD_NUMBER);
            }
        }
        return new Outcome.Txn(view.revision(), branch.succeeded(), outcomes);
    }

    private Outcome range(Range range, ResponseHeader header, ResponseWriter out) {
        out.add(RangeResponse.HEADER_FIELD_NUMBER, header);
        Consumer<KeyValue> results = new Results(range, out);
        Comparator<KeyValue> order = range.comparator();
        Outcome.Range found;
        if (order == null) {
            found = scan(range, results);
        } else {
            try (ExternalSort sort = new ExternalSort(order, range.resultsMax(), attempt)) {
                found = scan(range, sort::add);
                sort.drainTo(results);
            }
        }
        out.merge(RangeResponse.newBuilder()
                .setMore(found.more())
                .setCount(found.count())
                .build());
        return found;
    }

    private Outcome.Range scan(Range range, Consumer<KeyValue> candidates) {
        return (Outcome.Range) Replies.accepted(view.scan(
                range,
                kv -> {
                    attempt.count(kv.key().length() + kv.value().length());
                    candidates.accept(kv);
                },
                this::examined));
    }

    private void examined() {
        attempt.count(0);
    }

    /** Writes key-values to the response until the range's limit is reached. */
    private static final class Results implements Consumer<KeyValue> {
        private final Range range;
        private final ResponseWriter out;
        private long written;

        Results(Range range, ResponseWriter out) {
            this.range = range;
            this.out = out;
        }

        @Override
        public void accept(KeyValue kv) {
            if (written++ < range.resultsMax()) {
                out.add(
                        RangeResponse.KVS_FIELD_NUMBER,
                        KvResponses.keyValue(range.keysOnly() ? kv.withoutValue() : kv));
            }
        }
    }
}
