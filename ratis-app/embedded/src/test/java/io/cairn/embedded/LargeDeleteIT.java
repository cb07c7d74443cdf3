package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.DeleteOptions;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv;
import io.cairn.client.Kv.DeleteResult;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes that return 30 MB: more than the entry limit of the smallest peer, and less than that of a larger one. */
@Tag("slow")
class LargeDeleteIT {
    private static final List<String> KEYS =
            IntStream.range(10, 40).mapToObj(n -> "large/" + n).toList();
    private static final KeyRange RANGE = KeyRange.prefix("large/");
    private static final DeleteOptions PREV_KV = DeleteOptions.DEFAULTS.prevKv();

    @TempDir
    Path directory;

    private void withKeys(String memoryLimit, Consumer<Kv> test) {
        try (CairnCluster cluster = CairnCluster.builder()
                        .dataDirectory(directory)
                        .setting("memory-limit", memoryLimit)
                        .start();
                CairnClient client = CairnClient.builder(cluster.endpoints())
                        .requestTimeout(Await.LONG)
                        .build()) {
            client.kv().put("large", "before the range");
            client.kv().put("large0", "after the range");
            KEYS.forEach(key -> client.kv().put(key, "v".repeat(1_000_000)));
            test.accept(client.kv());
        }
    }

    @Test
    void shouldSplitADeleteUnlessThePeersHaveTheMemoryForIt() {
        Txn atomic = Txn.when().then(Op.delete(RANGE, PREV_KV));
        withKeys("256MiB", kv -> {
            CairnException refused = assertThrows(CairnException.class, () -> kv.commit(atomic));
            assertTrue(refused.getMessage().contains("raise --memory-limit"), refused.getMessage());

            DeleteResult result = kv.delete(RANGE, PREV_KV);

            assertEquals(KEYS.size(), result.deleted());
            assertEquals(
                    KEYS,
                    result.previous().stream().map(one -> one.key().text()).toList());
            assertEquals(
                    2, kv.range(KeyRange.all(), GetOptions.DEFAULTS.countOnly()).count());
        });
        withKeys("384MiB", kv -> {
            kv.commit(atomic);

            assertEquals(
                    2, kv.range(KeyRange.all(), GetOptions.DEFAULTS.countOnly()).count());
        });
    }
}
