import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/** The contents of records. Each sample is much larger than any store's block, so compression finds no repeated record. */
enum Samples {
    NOISE(noise()),
    /** Events that compress as the records of most applications do. */
    JSON(json());

    /** Noise, unless BENCH_RECORDS is "json". */
    static final Samples DEFAULT = "json".equals(System.getenv("BENCH_RECORDS")) ? JSON : NOISE;

    private static final int BYTES = 8 << 20;

    @SuppressWarnings("ImmutableEnumChecker") // It is only copied from.
    private final byte[] bytes;

    Samples(byte[] bytes) {
        this.bytes = bytes;
    }

    byte[] record(int length) {
        int from = ThreadLocalRandom.current().nextInt(bytes.length - length);
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    private static byte[] noise() {
        byte[] noise = new byte[BYTES];
        new Random(0).nextBytes(noise);
        return noise;
    }

    private static byte[] json() {
        Random random = new Random(0);
        StringBuilder events = new StringBuilder();
        while (events.length() < BYTES) {
            events.append("{\"order\":%d,\"customer\":\"c-%d\",\"status\":\"paid\",\"cents\":%d}"
                    .formatted(random.nextInt(1 << 24), random.nextInt(50_000), random.nextInt(100_000)));
        }
        return events.toString().getBytes(StandardCharsets.UTF_8);
    }
}
