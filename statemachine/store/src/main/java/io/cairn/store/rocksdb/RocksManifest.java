package io.cairn.store.rocksdb;

import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Verifies RocksDB's MANIFEST, the list of a database's files. An open database never reads the MANIFEST, but each
 * checkpoint copies it, so corruption there would spread to all snapshots. The format is that of RocksDB's
 * {@code db/log_format.h}.
 *
 * <p>RocksDB's own reader mistakes a corrupt length for a torn write and ignores the rest of the file. Opening the
 * checkpoint is not an alternative either, because that also fails for a corrupt table, and a single-member cluster has
 * to keep taking snapshots despite such a table.
 */
public final class RocksManifest {
    private static final int BLOCK_BYTES = 32 << 10;

    /**
     * The size of a record header, which holds a checksum, a length and a type. If fewer bytes are left in a block,
     * they are padding.
     */
    private static final int HEADER_BYTES = Integer.BYTES + Short.BYTES + Byte.BYTES;

    private RocksManifest() {}

    /**
     * Verifies each record in the MANIFEST of a checkpoint, which never ends in a torn write.
     *
     * @throws FaultException if a record is corrupt
     */
    public static void verify(Path checkpoint) throws IOException {
        String name = Files.readString(checkpoint.resolve("CURRENT")).strip();
        try (InputStream in = Files.newInputStream(checkpoint.resolve(name))) {
            for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                if (!isIntact(block)) {
                    throw FaultException.corruption("the store's " + name + " is corrupt", null);
                }
            }
        }
    }

    private static boolean isIntact(byte[] block) {
        ByteBuffer records = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
        while (records.remaining() >= HEADER_BYTES) {
            int checksum = records.getInt();
            int typeAndPayload = Byte.BYTES + Short.toUnsignedInt(records.getShort());
            if (typeAndPayload > records.remaining()
                    || checksum != MaskedChecksum.of(block, records.position(), typeAndPayload)) {
                return false;
            }
            records.position(records.position() + typeAndPayload);
        }
        return true;
    }
}
