package io.cairn.store.keys;

import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyCacheTest {
    private Fixture fixture;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        fixture = new Fixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static List<KeyValue> get(View view) {
        return ((Outcome.Range) view.range(Range.of(KeyRange.single(Bytes.utf8("k"))))).kvs();
    }

    private List<KeyValue> get() {
        try (View view = fixture.store.view()) {
            return get(view);
        }
    }

    @Test
    void shouldKeepOnlyASmallKeyAndUntilItChanges() {
        fixture.apply(put("k", "small"));
        KeyValue first = get().get(0);
        fixture.apply(put("other", ""));
        assertSame(first, get().get(0));

        fixture.apply(Fixture.delete("k"));
        assertEquals(List.of(), get());

        fixture.apply(put("k", "x".repeat(KeyCache.BYTES_MAX)));
        assertNotSame(get().get(0), get().get(0));
    }

    @Test
    void shouldNotMixUpAnOlderViewAndANewerOne() {
        fixture.apply(put("k", "old"));
        try (View old = fixture.store.view()) {
            fixture.apply(put("k", "new"));
            for (int round = 0; round < 2; round++) {
                assertEquals("old", get(old).get(0).value().text());
                assertEquals("new", get().get(0).value().text());
            }
        }
    }
}
