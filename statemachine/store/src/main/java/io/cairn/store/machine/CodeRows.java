package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.MachineCode;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state machine's jars that are stored in the cluster. Each row is a chunk of a jar, keyed by the jar's
 * digest followed by the chunk number as a fixed64.
 */
public record CodeRows(RowTable table) {
    /** Returns a chunk of a jar, or null if the chunk is not stored. */
    public @Nullable Bytes chunk(Bytes digest, int number) {
        byte[] row = table.row(key(digest, number));
        return row == null ? null : Bytes.unsafeWrap(row);
    }

    /** Concatenates the chunks of a stored jar. The caller must verify the digest. */
    public Bytes jar(MachineCode code) {
        ByteArrayOutputStream jar = new ByteArrayOutputStream(code.bytes());
        for (int number = 0; number < code.chunks(); number++) {
            jar.writeBytes(Objects.requireNonNullElse(chunk(code.digest(), number), Bytes.EMPTY)
                    .unsafeArray());
        }
        return Bytes.unsafeWrap(jar.toByteArray());
    }

    boolean isComplete(MachineCode code) {
        return IntStream.range(0, code.chunks()).allMatch(number -> chunk(code.digest(), number) != null);
    }

    static Bytes key(Bytes digest, int number) {
        return UserDataRows.MACHINE_CODE.key(digest, UserDataRows.sortable(number));
    }

    /** Deletes the jars that are no longer kept, and the chunks of uploads that were never activated. */
    static void retain(TableOverlay table, List<MachineState.Kept> kept) {
        Bytes from = Bytes.EMPTY;
        for (Bytes digest : kept.stream()
                .map(one -> one.code().digest())
                .distinct()
                .sorted()
                .toList()) {
            delete(table, new KeyRange(from, digest));
            from = Objects.requireNonNull(KeyRange.prefix(digest).end());
        }
        delete(table, new KeyRange(from, null));
    }

    private static void delete(TableOverlay table, KeyRange names) {
        table.scan(UserDataRows.MACHINE_CODE.range(names), (key, row) -> {
            table.delete(key);
            return true;
        });
    }
}
