package io.cairn.chaos.load;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The keys that clients contend on. Only a few are in use at a time, and they are rotated regularly because a key's
 * history must stay short enough to search. Thread-safe.
 */
final class SharedKeys {
    private static final int AT_A_TIME = 10;
    private static final int USES = 1_500;
    private static final int OLDER_PERCENT = 4;
    private static final String PREFIX = "k/";

    private static final String REGISTERS = "r/";
    private static final int REGISTER_USES = 120;

    private final AtomicLong registerUses = new AtomicLong();
    private final AtomicLong uses = new AtomicLong();

    /** Returns the prefix of register keys. */
    static ByteString registers() {
        return ByteString.copyFromUtf8(REGISTERS);
    }

    ByteString any(Random random) {
        return key(generation(random), random.nextInt(AT_A_TIME));
    }

    /** Returns the first of a few adjacent keys. */
    ByteString first(Random random) {
        return key(generation(random), random.nextInt(AT_A_TIME / 2));
    }

    /** Returns the end of a range of up to {@code count} keys that starts at {@code first}. */
    ByteString end(ByteString first, int count) {
        byte[] end = first.toByteArray();
        end[end.length - 1] = (byte) Math.min('9' + 1, end[end.length - 1] + count);
        return ByteString.copyFrom(end);
    }

    /** Returns the first key of a generation, which is a set of keys that are in use at the same time. */
    ByteString generationBegin(Random random) {
        return key(generation(random), 0);
    }

    /** Returns the current register, which is a short-lived key that only a few clients use. */
    ByteString register() {
        return ByteString.copyFromUtf8(REGISTERS + registerUses.incrementAndGet() / REGISTER_USES);
    }

    /** Returns the start of the range of all workload keys except registers. */
    static ByteString all() {
        return ByteString.copyFromUtf8(PREFIX);
    }

    /** Returns the end of the range that starts at {@link #all}. */
    static ByteString afterAll() {
        byte[] end = PREFIX.getBytes(StandardCharsets.UTF_8);
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }

    private long generation(Random random) {
        long now = uses.incrementAndGet() / USES;
        return now > 0 && random.nextInt(100) < OLDER_PERCENT ? now - 1 : now;
    }

    private static ByteString key(long generation, int number) {
        return ByteString.copyFromUtf8(PREFIX + String.format("%04d", generation) + "/" + number);
    }
}
