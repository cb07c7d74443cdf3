package io.cairn.store.sessions;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.FrozenBytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.Outcome;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Peers compare the rows of sessions, so every release must write an outcome with the same bytes. */
class FrozenOutcomesTest {
    static List<FrozenBytes> outcomes() throws IOException {
        return FrozenBytes.read("frozen-outcomes.txt");
    }

    @ParameterizedTest
    @MethodSource("outcomes")
    void shouldReadAndWriteTheFrozenBytes(FrozenBytes frozen) {
        Outcome outcome = OutcomeCodec.read(new ByteReader(frozen.bytes()));
        assertEquals(frozen.lines().get(0), outcome.toString());

        ByteWriter out = new ByteWriter();
        OutcomeCodec.write(out, outcome);
        assertArrayEquals(frozen.bytes(), out.toArray());
        assertTrue(OutcomeCodec.size(outcome) >= frozen.bytes().length);
    }
}
