package io.cairn.chaos.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.ResponseOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/** Generates one client's requests. Written values are unique within a run. Not thread-safe. */
final class RequestGenerator {
    private static final int KEYS_IN_TXN_MAX = 4;
    private static final int KEYS_IN_RANGE = 4;
    private static final int REVISIONS_BACK_MAX = 150;
    private static final int REMEMBERED_MAX = 64;

    private static final int REGISTER_PERCENT = 12;

    /** The percentage of reads, which must match the thresholds below. */
    private static final int READS = 40;

    private final Random random;
    private final String name;
    private final SharedKeys keys;
    private final GrantedLeases leases;
    private final boolean registers;
    private final boolean reader;
    private final Map<ByteString, KeyValue> remembered = new HashMap<>();
    private long revision = 1;
    private long written;

    /**
     * @param name the prefix of all values it writes
     * @param registers whether it also uses register keys, which only a few clients may do
     * @param reader whether it is read-only. A client blocked on a write would miss what reads return meanwhile.
     */
    RequestGenerator(
            Random random, String name, SharedKeys keys, GrantedLeases leases, boolean registers, boolean reader) {
        this.random = random;
        this.name = name;
        this.keys = keys;
        this.leases = leases;
        this.registers = registers;
        this.reader = reader;
    }

    Message next() {
        int roll = random.nextInt(reader ? READS : 100);
        if (registers && random.nextInt(100) < REGISTER_PERCENT) {
            return register(roll);
        } else if (roll < 20) {
            return get(false).build();
        } else if (roll < 27) {
            return list(false).build();
        } else if (roll < 33) {
            return get(true).build();
        } else if (roll < 36) {
            return list(true).build();
        } else if (roll < READS) {
            return list(false)
                    .setRevision(Math.max(1, revision - random.nextInt(REVISIONS_BACK_MAX)))
                    .build();
        } else if (roll < 64) {
            return put(keys.any(random)).setPrevKv(random.nextInt(4) == 0).build();
        } else if (roll < 70) {
            return put(keys.any(random)).setLease(leases.any(random)).build();
        } else if (roll < 80) {
            return swap(keys.any(random));
        } else if (roll < 90) {
            return several();
        } else if (roll < 98) {
            return DeleteRangeRequest.newBuilder()
                    .setKey(keys.any(random))
                    .setPrevKv(true)
                    .build();
        }
        ByteString first = keys.first(random);
        return DeleteRangeRequest.newBuilder()
                .setKey(first)
                .setRangeEnd(keys.end(first, KEYS_IN_RANGE))
                .build();
    }

    private Message register(int roll) {
        ByteString key = keys.register();
        if (roll < 50) {
            return RangeRequest.newBuilder().setKey(key).build();
        } else if (roll < 80) {
            return put(key).build();
        } else if (roll < 95) {
            return swap(key);
        }
        return DeleteRangeRequest.newBuilder().setKey(key).build();
    }

    private RangeRequest.Builder get(boolean serializable) {
        return RangeRequest.newBuilder().setKey(keys.any(random)).setSerializable(serializable);
    }

    private RangeRequest.Builder list(boolean serializable) {
        ByteString first = keys.generationBegin(random);
        return RangeRequest.newBuilder()
                .setKey(first)
                .setRangeEnd(keys.end(first, 10))
                .setSerializable(serializable);
    }

    private PutRequest.Builder put(ByteString key) {
        return PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(name + "-" + ++written));
    }

    /** Returns a compare-and-swap against the state that this client last read. */
    private TxnRequest swap(ByteString key) {
        KeyValue known = remembered.getOrDefault(key, KeyValue.getDefaultInstance());
        Compare.Builder compare = Compare.newBuilder().setKey(key).setResult(Compare.CompareResult.EQUAL);
        switch (random.nextInt(3)) {
            case 0 -> compare.setTarget(Compare.CompareTarget.MOD).setModRevision(known.getModRevision());
            case 1 -> compare.setTarget(Compare.CompareTarget.VERSION).setVersion(known.getVersion());
            default -> compare.setTarget(Compare.CompareTarget.VALUE).setValue(known.getValue());
        }
        return TxnRequest.newBuilder()
                .addCompare(compare)
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(key)))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build();
    }

    /** Returns a txn that reads, writes and deletes several keys. */
    private TxnRequest several() {
        Set<ByteString> chosen = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        int count = 2 + random.nextInt(KEYS_IN_TXN_MAX - 1);
        for (int i = 0; i < count; i++) {
            chosen.add(keys.any(random));
        }
        List<RequestOp> steps = new ArrayList<>();
        for (ByteString key : chosen) {
            RequestOp.Builder step = RequestOp.newBuilder();
            switch (random.nextInt(4)) {
                case 0 -> step.setRequestRange(RangeRequest.newBuilder().setKey(key));
                case 1 ->
                    step.setRequestDeleteRange(
                            DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(true));
                default -> step.setRequestPut(put(key));
            }
            steps.add(step.build());
        }
        return TxnRequest.newBuilder().addAllSuccess(steps).build();
    }

    /** Remembers a response for later requests to build on. */
    void onResponse(Message response) {
        if (response instanceof RangeResponse range) {
            revision = Math.max(revision, range.getHeader().getRevision());
            range.getKvsList().forEach(this::remember);
        } else if (response instanceof TxnResponse txn) {
            revision = Math.max(revision, txn.getHeader().getRevision());
            for (ResponseOp step : txn.getResponsesList()) {
                step.getResponseRange().getKvsList().forEach(this::remember);
            }
        }
    }

    private void remember(KeyValue kv) {
        if (remembered.size() >= REMEMBERED_MAX) {
            remembered.clear();
        }
        remembered.put(kv.getKey(), kv);
    }
}
