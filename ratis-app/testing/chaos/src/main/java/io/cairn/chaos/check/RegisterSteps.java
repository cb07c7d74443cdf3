package io.cairn.chaos.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.DeleteRangeResponse;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.ResponseOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.chaos.check.Register.RegisterStep;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.history.Revisions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Splits a run's operations into steps per key. Reads of multiple keys are omitted, because they provide less
 * information.
 */
final class RegisterSteps {
    private final Evidence evidence;
    private final ByteString prefix;
    private final Map<ByteString, List<RegisterStep>> keys = new LinkedHashMap<>();

    private RegisterSteps(Evidence evidence, ByteString prefix) {
        this.evidence = evidence;
        this.prefix = prefix;
    }

    static Map<ByteString, List<RegisterStep>> of(Evidence evidence, ByteString prefix) {
        RegisterSteps steps = new RegisterSteps(evidence, prefix);
        for (KeyValue kv : evidence.firstState()) {
            Register.Act restore = absent -> Register.of(kv);
            steps.add(kv.getKey(), new RegisterStep(null, Long.MIN_VALUE, Long.MIN_VALUE, List.of(restore)));
        }
        for (Invocation operation : evidence.history().operations()) {
            Responses.of(operation).ifPresent(response -> steps.acknowledged(operation, response));
        }
        evidence.writers().operations().forEach((revision, operation) -> {
            if (operation.outcome() instanceof Completion.Unknown) {
                steps.events(revision, operation, operation.called());
            }
        });
        evidence.writers().leaseExpiries().keySet().forEach(revision -> steps.events(revision, null, Long.MIN_VALUE));
        return steps.keys;
    }

    private void events(long revision, @Nullable Invocation operation, long called) {
        for (Event event : evidence.log().at(revision)) {
            ByteString value = event.getKv().getValue();
            Register.Act act =
                    event.getType() == Event.EventType.DELETE ? Register.delete(true) : Register.put(value, revision);
            long returned = evidence.observed().first(revision);
            add(event.getKv().getKey(), new RegisterStep(operation, called, returned, List.of(act)));
        }
    }

    private void add(ByteString key, RegisterStep step) {
        if (key.startsWith(prefix)) {
            keys.computeIfAbsent(key, first -> new ArrayList<>()).add(step);
        }
    }

    private void acknowledged(Invocation operation, Message response) {
        long revision = Revisions.of(response);
        Message request = operation.request();
        if (!Responses.isLinearizable(request)) {
            return;
        }
        Map<ByteString, List<Register.Act>> acts = new LinkedHashMap<>();
        if (request instanceof RangeRequest range) {
            range(range, (RangeResponse) response, acts);
        } else if (request instanceof PutRequest put) {
            put(put, (PutResponse) response, revision, acts);
        } else if (request instanceof DeleteRangeRequest delete
                && delete.getRangeEnd().isEmpty()) {
            delete(delete, (DeleteRangeResponse) response, acts);
        } else if (request instanceof TxnRequest txn && usesSingleKeys(txn)) {
            txn(txn, (TxnResponse) response, revision, acts);
        } else if (operation.equals(evidence.writers().operations().get(revision))) {
            events(revision, operation, operation.called());
        }
        acts.forEach(
                (key, own) -> add(key, new RegisterStep(operation, operation.called(), operation.returned(), own)));
    }

    private static void range(RangeRequest range, RangeResponse response, Map<ByteString, List<Register.Act>> acts) {
        if (range.getRangeEnd().isEmpty()
                && range.getRevision() == 0
                && !range.getCountOnly()
                && !range.getKeysOnly()) {
            act(range.getKey(), Register.saw(Register.of(response.getKvsList())), acts);
        }
    }

    private static void put(
            PutRequest put, PutResponse response, long revision, Map<ByteString, List<Register.Act>> acts) {
        if (put.getPrevKv()) {
            Register before = response.hasPrevKv() ? Register.of(response.getPrevKv()) : Register.ABSENT;
            act(put.getKey(), Register.saw(before), acts);
        }
        act(put.getKey(), Register.put(put.getValue(), revision), acts);
    }

    private static void delete(
            DeleteRangeRequest delete, DeleteRangeResponse response, Map<ByteString, List<Register.Act>> acts) {
        act(delete.getKey(), Register.delete(response.getDeleted() > 0), acts);
    }

    private static void txn(
            TxnRequest txn, TxnResponse response, long revision, Map<ByteString, List<Register.Act>> acts) {
        // A failed txn with several comparisons does not reveal which one failed.
        if (response.getSucceeded() || txn.getCompareCount() == 1) {
            txn.getCompareList().forEach(c -> act(c.getKey(), compared(c, response.getSucceeded()), acts));
        }
        List<RequestOp> requests = response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        for (int i = 0; i < Math.min(requests.size(), response.getResponsesCount()); i++) {
            RequestOp op = requests.get(i);
            ResponseOp result = response.getResponses(i);
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> range(op.getRequestRange(), result.getResponseRange(), acts);
                case REQUEST_PUT -> put(op.getRequestPut(), result.getResponsePut(), revision, acts);
                case REQUEST_DELETE_RANGE -> delete(op.getRequestDeleteRange(), result.getResponseDeleteRange(), acts);
                default -> throw new IllegalArgumentException("not a register operation: " + op);
            }
        }
    }

    private static boolean usesSingleKeys(TxnRequest txn) {
        return txn.getCompareList().stream().allMatch(c -> c.getRangeEnd().isEmpty())
                && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .allMatch(op -> !op.hasRequestTxn()
                                && op.getRequestDeleteRange().getRangeEnd().isEmpty());
    }

    private static Register.Act compared(Compare compare, boolean holds) {
        boolean known = switch (compare.getTarget()) {
            case VERSION, MOD, VALUE -> true;
            default -> false;
        };
        return before ->
                !known ? before : Compares.holds(before.state(compare.getKey()), compare) == holds ? before : null;
    }

    private static void act(ByteString key, Register.Act act, Map<ByteString, List<Register.Act>> acts) {
        acts.computeIfAbsent(key, first -> new ArrayList<>()).add(act);
    }
}
