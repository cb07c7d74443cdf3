package io.cairn.store.batch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cairn.common.Bytes;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.Put;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EntryCodecTest {
    private static final long TIME = 1_800_000_000_000L;
    private static final Batch ONE =
            new Batch(1, 2, 3, 4, List.of(Envelope.of(Put.of(Bytes.utf8("a"), Bytes.utf8("b")))));
    private static final Batch TWO =
            new Batch(5, 6, 7, 8, List.of(Envelope.of(new Compact(9)), Envelope.of(new Compact(10))));

    private static byte[] entry() {
        return EntryCodec.encode(TIME, List.of(BatchCodec.encode(ONE), BatchCodec.encode(TWO)));
    }

    private static Entry decode(byte[] bytes) throws MalformedBatchException {
        return EntryCodec.decode(ByteBuffer.wrap(bytes));
    }

    @Test
    void shouldReadTheBatchesInOrder() throws MalformedBatchException {
        assertEquals(new Entry(TIME, List.of(ONE, TWO)), decode(entry()));
    }

    @Test
    void shouldKeepItsBytes() {
        List<byte[]> batch = List.of(new byte[] {7, 8});
        assertEquals("02000001a3185c500001020708", HexFormat.of().formatHex(EntryCodec.encode(TIME, batch)));
    }

    @Test
    void shouldDetectTruncationAndTrailingBytes() {
        byte[] entry = entry();
        for (int length = 0; length < entry.length; length++) {
            byte[] cut = Arrays.copyOf(entry, length);
            assertThrows(MalformedBatchException.class, () -> decode(cut), "cut at " + length);
        }
        assertThrows(MalformedBatchException.class, () -> decode(Arrays.copyOf(entry, entry.length + 1)));
    }

    /** Missing, duplicated or reordered pieces must yield either an entry or a clean rejection. */
    @Test
    @Tag("thorough")
    void shouldNeverFailOtherwiseOnPiecesInWrongPlaces() {
        long seed = Long.getLong("cairn.seed", 20_261_122);
        Random random = new Random(seed);
        byte[] good = EntryCodec.encode(
                TIME,
                List.of(BatchCodec.encode(ONE), BatchCodec.encode(BatchCodecTest.EVERYTHING), BatchCodec.encode(TWO)));
        int refused = 0;
        int tries = 50_000;
        for (int i = 0; i < tries; i++) {
            int piece = random.nextInt(good.length);
            int target = random.nextInt(good.length);
            ByteArrayOutputStream mixed = new ByteArrayOutputStream();
            mixed.write(good, 0, target);
            mixed.write(good, piece, Math.min(random.nextInt(40), good.length - piece));
            int rest = Math.min(good.length, target + random.nextInt(40));
            mixed.write(good, rest, good.length - rest);
            try {
                decode(mixed.toByteArray());
            } catch (MalformedBatchException e) {
                refused++;
            } catch (RuntimeException | StackOverflowError e) {
                fail("seed " + seed + ", try " + i, e);
            }
        }
        assertTrue(refused > tries / 2, "refused " + refused);
    }

    @Test
    void shouldDistinguishANewerFormatFromGarbage() {
        byte[] entry = entry();
        entry[0] = 3;
        assertThrows(UnknownCommandException.class, () -> decode(entry));
    }
}
