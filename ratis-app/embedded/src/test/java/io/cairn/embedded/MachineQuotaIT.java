package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnException;
import io.cairn.common.Bytes;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state machine whose commands are much smaller than what they write. */
@Tag("slow")
class MachineQuotaIT {
    private static final int QUOTA = 32 << 20;
    private static final int VALUE_BYTES = 100_000;
    private static final int IN_FLIGHT = 20;

    /** "+KEY" stores a large value that does not compress, and "-KEY" deletes it. */
    private static Bytes apply(Bytes command, Transaction transaction) {
        Bytes key = Bytes.utf8(command.text().substring(1));
        if (command.text().startsWith("-")) {
            transaction.delete(key);
        } else {
            byte[] value = new byte[VALUE_BYTES];
            new Random(transaction.time().toEpochMilli()).nextBytes(value);
            transaction.put(key, Bytes.unsafeWrap(value));
        }
        return Bytes.EMPTY;
    }

    private static void submitAll(CairnCluster cluster, int count, IntFunction<String> command) {
        for (int first = 0; first < count; first += IN_FLIGHT) {
            IntStream.range(first, first + IN_FLIGHT)
                    .mapToObj(i -> cluster.submit(Bytes.utf8(command.apply(i))))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static boolean acceptsPut(CairnCluster cluster) {
        try {
            cluster.client().kv().put("again", "v");
            return true;
        } catch (CairnException e) {
            assertEquals(CairnException.Kind.NO_SPACE, e.kind(), e::toString);
            return false;
        }
    }

    @Test
    void shouldCountWhatTheStateMachineHoldsButNotItsHistory(@TempDir Path directory) {
        try (CairnCluster cluster = CairnCluster.builder()
                .dataDirectory(directory)
                .setting("quota-backend-bytes", Integer.toString(QUOTA))
                .stateMachine(MachineQuotaIT::apply)
                .start()) {
            for (int i = 0; i < 3 * QUOTA / VALUE_BYTES; i++) {
                cluster.submit(Bytes.utf8("+one")).join();
            }

            int farTooMany = 20 * QUOTA / VALUE_BYTES;
            AtomicInteger keys = new AtomicInteger();
            Throwable refused = assertThrows(
                    CompletionException.class, () -> submitAll(cluster, farTooMany, i -> "+" + keys.getAndIncrement()));
            assertTrue(refused.getMessage().matches("(?i).*space.*"), refused.getMessage());

            submitAll(cluster, keys.get(), i -> "-" + i);
            Await.until("every peer has cleared its alarm", () -> acceptsPut(cluster));
        }
    }
}
