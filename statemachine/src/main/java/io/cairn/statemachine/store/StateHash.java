package io.cairn.statemachine.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * CRC-32C over all replicated state: live keys, history, and cluster and client metadata. Excludes what may differ
 * between consistent peers: garbage collection progress and log position.
 */
final class StateHash {
    private StateHash() {}

    /** Reads everything: seconds to minutes. */
    static int of(Rows rows) {
        CRC32C crc = new CRC32C();
        for (Family family : Family.values()) {
            if (family != Family.HISTORY && family != Family.INDEX) {
                update(crc, rows, family);
            }
        }
        View.HashResult.Hash history = (View.HashResult.Hash) HistoryHash.of(rows, 0);
        String facts = history.hash() + " " + rows.revision() + " " + rows.compactedRevision();
        update(crc, facts.getBytes(StandardCharsets.US_ASCII));
        return (int) crc.getValue();
    }

    /** See {@link View#applicationHash}. */
    static int ofApplication(Rows rows) {
        CRC32C crc = new CRC32C();
        update(crc, rows, Family.APPLICATION);
        return (int) crc.getValue();
    }

    private static void update(CRC32C crc, Rows rows, Family family) {
        crc.update(family.label());
        try (Scan scan = rows.scan(family, null)) {
            for (boolean more = scan.seek(new byte[0]); more; more = scan.next()) {
                byte[] key = scan.key();
                if (family != Family.META || MetaRows.isReplicated(key)) {
                    update(crc, key);
                    update(crc, scan.value());
                }
            }
        }
    }

    private static void update(CRC32C crc, byte[] bytes) {
        crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.length));
        crc.update(bytes);
    }
}
