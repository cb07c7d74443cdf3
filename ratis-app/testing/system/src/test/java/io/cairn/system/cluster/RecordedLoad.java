package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.client.CairnClient;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.client.Txn;
import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.View;
import io.cairn.store.keys.HashResult;
import io.cairn.store.keys.Range;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.cairn.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Generates writes of all kinds, many per entry, and records the expected state at each revision. Not thread-safe. */
final class RecordedLoad {
    private static final int TRANSACTIONS = 40;

    private final CairnClient client;
    private final String endpoint;
    private final Random random;

    /**
     * The revisions of the transactions. Each appended one record and ran one command of the {@link CountingMachine}.
     */
    private final List<Long> transactions = new ArrayList<>();

    /** The live cluster's HashKV at some revisions, each taken before the next compaction. */
    private final NavigableMap<Long, Long> hashes = new TreeMap<>();

    /** For each id, the two revisions between which its user was added and its lease was granted. */
    private final List<Between> grants = new ArrayList<>();

    private record Between(long id, long before, long after) {}

    RecordedLoad(CairnClient client, String endpoint, Random random) {
        this.client = client;
        this.endpoint = endpoint;
        this.random = random;
    }

    /** Runs one round of writes, and then compacts. Returns a random revision of this round. */
    long round() throws ExecutionException {
        long id = grants.size() + 1;
        long first = put("round", id);
        List<CompletableFuture<Long>> writes = new ArrayList<>();
        for (int i = 0; i < TRANSACTIONS; i++) {
            writes.add(transaction());
            if (i == TRANSACTIONS / 2) {
                grant(id);
            }
        }
        for (CompletableFuture<Long> write : writes) {
            transactions.add(Await.result(write));
        }
        long last = put("round", id);
        long chosen = random.nextLong(first, last + 1);
        hashes.put(chosen, client.status().hashKv(endpoint, chosen).hash());
        client.kv().compact(random.nextLong(first, last + 1));
        return chosen;
    }

    private CompletableFuture<Long> transaction() {
        int key = random.nextInt(50);
        Txn txn = Txn.when()
                .then(Op.put("key/" + key, "v"), Op.delete("key/" + (key + 1)), Op.append("log", "r"), Op.submit("c"));
        return client.kv().async().commit(txn).thenApply(done -> done.header().revision());
    }

    private void grant(long id) {
        long before = put("granting", id);
        client.leases().grant(3600, id);
        client.auth().addUserWithoutPassword("user" + id);
        long after = client.kv()
                .put(Bytes.utf8("leased/" + id), Bytes.EMPTY, PutOptions.DEFAULTS.lease(id))
                .header()
                .revision();
        grants.add(new Between(id, before, after));
    }

    private long put(String key, long value) {
        return client.kv().put(key, Long.toString(value)).header().revision();
    }

    /** Asserts that this is the state right after a revision that {@link #round} returned. */
    void assertStateAt(long revision, View view) {
        assertEquals(revision, view.revision());
        assertEquals(hashes.get(revision), Integer.toUnsignedLong(((HashResult.Hash) view.hash(0)).hash()));

        long done = transactions.stream().filter(made -> made <= revision).count();
        assertEquals(done, view.logs().info("log").next() - 1, "records");
        assertEquals(done, CountingMachine.count(view.machineKeys().get(CountingMachine.COMMANDS)), "commands");
        assertEquals(done - fired(view), view.usage().timers(), "timers");

        for (Between grant : grants) {
            if (revision <= grant.before() || revision >= grant.after()) {
                boolean granted = revision >= grant.after();
                assertEquals(granted, view.lease(grant.id()) != null, "the lease of " + grant);
                assertEquals(granted, view.auth().users().contains("user" + grant.id()), "the user of " + grant);
            }
        }
    }

    private static long fired(View view) {
        List<KeyValue> found = ((Outcome.Range) view.range(Range.of(KeyRange.single(CountingMachine.FIRED)))).kvs();
        return found.isEmpty() ? 0 : CountingMachine.count(found.get(0).value());
    }

    /** Waits until all timers have fired. Afterwards the state changes only if the caller writes. */
    void awaitTimers() {
        Await.until(
                "all timers have fired",
                () -> client.kv()
                        .get(CountingMachine.FIRED)
                        .filter(fired -> fired.version() == transactions.size())
                        .isPresent());
    }
}
