package io.cairn.tools.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.client.Header;
import io.cairn.client.KeyValue;
import io.cairn.common.Bytes;
import io.cairn.tools.ToolException;
import io.cairn.tools.restore.KeyExport.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Checks snapshot files, which do not name their cluster, against a cluster at revision 100. */
class SourceCheckTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private final List<KeyDiff> passed = new ArrayList<>();

    private KeyDiff.Sink guard(long revisionOfFile, OptionalLong accepted) {
        return new SourceCheck("etcd.db", accepted, new Header(7, 1, 100, 1))
                .guard(new Origin(0, revisionOfFile), 100, passed::add);
    }

    private static KeyDiff createdAt(long revision) {
        return new KeyDiff(KeyDiff.missing(KEY), new KeyValue(KEY, KEY, revision, revision, 1, 0));
    }

    @Test
    void shouldRejectAFileFromTheFuture() {
        assertThrows(ToolException.class, () -> guard(101, OptionalLong.empty()));
    }

    @Test
    void shouldRejectAFileThatLacksAKeyFromBeforeItsRevision() throws Exception {
        KeyDiff.Sink sink = guard(50, OptionalLong.empty());
        sink.accept(createdAt(51));

        assertThrows(ToolException.class, () -> sink.accept(createdAt(50)));
        assertEquals(List.of(createdAt(51)), passed);
    }

    @Test
    void shouldAcceptAnyFileOnRequest() throws Exception {
        guard(101, OptionalLong.of(0)).accept(createdAt(50));

        assertEquals(List.of(createdAt(50)), passed);
    }
}
