import io.cairn.client.CairnClient;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;

/** Appends random records: {@code StoreLoad ENDPOINTS files|plain|mixed COUNT}. Prints figures, as bench.sh expects. */
final class StoreLoad {
    /** Just large enough for a blob file. */
    private static final int SMALL_BYTES = 1100;

    private static final int LARGE_BYTES = 16 << 10;
    private static final int IN_FLIGHT = 256;

    private StoreLoad() {}

    public static void main(String[] args) throws InterruptedException {
        int count = Integer.parseInt(args[2]);
        try (CairnClient client = CairnClient.builder(List.of(args[0].split(",")))
                .requestTimeout(Duration.ofMinutes(2))
                .build()) {
            switch (args[1]) {
                // Appends in flight go to different logs, so that each record is a chunk of its own.
                case "files" -> append(client, count, SMALL_BYTES, i -> "old/" + i % (4 * IN_FLIGHT));
                case "plain" -> mebibytes(client, count, i -> "new");
                default -> mebibytes(client, count, i -> i % 10 == 0 ? "permanent" : "short");
            }
        }
    }

    private static void mebibytes(CairnClient client, int count, IntFunction<String> logs) throws InterruptedException {
        long start = System.nanoTime();
        append(client, count * ((1 << 20) / LARGE_BYTES), LARGE_BYTES, logs);
        System.out.println("rate " + count * 1e9 / (System.nanoTime() - start));
        System.out.println("requests " + count);
    }

    private static void append(CairnClient client, int records, int bytes, IntFunction<String> logs)
            throws InterruptedException {
        Random random = new Random(1);
        byte[] pool = new byte[16 << 20];
        random.nextBytes(pool);
        Semaphore room = new Semaphore(IN_FLIGHT);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        for (int i = 0; i < records && failure.get() == null; i++) {
            byte[] record = new byte[bytes];
            System.arraycopy(pool, random.nextInt(pool.length - bytes), record, 0, bytes);
            room.acquire();
            CompletableFuture<?> appended = client.log(logs.apply(i)).async().append(Bytes.unsafeWrap(record));
            appended.whenComplete((done, error) -> {
                failure.compareAndSet(null, error);
                room.release();
            });
        }
        room.acquire(IN_FLIGHT);
        if (failure.get() != null) {
            throw new IllegalStateException("an append failed", failure.get());
        }
    }
}
