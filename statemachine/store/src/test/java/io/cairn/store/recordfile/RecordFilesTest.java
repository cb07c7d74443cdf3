package io.cairn.store.recordfile;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Records;
import io.cairn.store.offline.Inspection;
import io.cairn.store.row.Family;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

@Tag("thorough")
class RecordFilesTest {
    private static final int RECORD_BYTES = 16 << 10;
    private static final int RECORDS = 8;
    private static final int HEADER_BYTES = 29;

    private final Random random = new Random(0);

    @TempDir
    private Path directory;

    private Fixture peer;
    private List<Bytes> first;
    private List<Bytes> second;
    private int hash;

    /** The file that has the chunks of the first log. Those of the second log are in another file. */
    private Path file;

    @BeforeEach
    void writeAsVersion11() throws Exception {
        peer = new Fixture(directory.resolve("store"));
        first = append("first");
        second = append("second");
        hash = stateHash();
        peer.close();
        file = RecordFileFormat.path(live(), 1);
        edit(database -> {
            List<byte[]> keys = chunkKeys(database);
            moveToFile(database, keys.subList(0, keys.size() / 2), 1);
            moveToFile(database, keys.subList(keys.size() / 2, keys.size()), 2);
        });
    }

    @AfterEach
    void close() {
        peer.close();
    }

    @Test
    void shouldConvertTheFilesAndKeepTheirRecordsThroughACrash() throws IOException {
        open();
        assertEquals(List.of(), files(live()));

        peer.store.skipLastFlush();
        peer.close();
        open();

        assertHasAllRecords();
    }

    /** This is what a crash leaves after the flush of a conversion, or before the first flush of a new file. */
    @Test
    void shouldDeleteAFileThatNoRowPointsTo() throws IOException {
        byte[] contents = Files.readAllBytes(file);
        open();
        peer.close();
        Files.write(file, contents);

        open();

        assertEquals(List.of(), files(live()));
        assertHasAllRecords();
    }

    @Test
    void shouldConvertTheFilesOfASnapshotThatItInstalls() throws IOException {
        Path snapshot = live();
        peer = new Fixture(directory.resolve("other"));

        assertTrue(peer.store.install(snapshot));

        assertEquals(List.of(), files(Inspection.live(directory.resolve("other"))));
        assertHasAllRecords();
        Inspection.verify(snapshot);
    }

    @Test
    void shouldConvertTheChunksThatWereMovedOutOfADeletedFile() throws Exception {
        edit(database -> {
            for (byte[] key : chunkKeys(database)) {
                byte[] pointer = database.rocks().get(records(database), key);
                RecordPointer decoded = Objects.requireNonNull(RecordPointer.decode(pointer));
                if (decoded.file() == 1) {
                    database.rocks().put(records(database), prefixed('q', pointer), key);
                    database.rocks()
                            .put(records(database), prefixed('r', pointer), RecordFileFormat.read(file, decoded));
                }
            }
            database.rocks().delete(database.handle(Family.META), RecordFiles.sizeKey(1));
            Files.delete(file);
        });

        open();

        assertHasAllRecords();
        peer.close();
        edit(database -> assertTrue(chunkKeys(database).stream().noneMatch(key -> key[0] == 'q' || key[0] == 'r')));
    }

    @Test
    void shouldKeepWhatDoesNotFitOnTheDiskAndConvertItLater() throws Exception {
        edit(database -> {
            RecordFiles remaining = new RecordFileConversion(
                            live(), database.rocks(), database.handle(Family.META), records(database))
                    .run(RecordFileConversion.RESERVED_BYTES + 3 * RECORDS * RECORD_BYTES, database::flush);
            assertEquals(1, remaining.sizes().size());
            // No chunk of the remaining file was copied, because that would have used space and freed none.
            int pointers = 0;
            for (byte[] key : chunkKeys(database)) {
                pointers += RecordPointer.decode(database.rocks().get(records(database), key)) == null ? 0 : 1;
            }
            assertEquals(chunkKeys(database).size() / 2, pointers);
        });
        assertEquals(1, files(live()).size());
        Inspection.verify(live());

        open();

        assertEquals(List.of(), files(live()));
        assertHasAllRecords();
    }

    @Test
    void shouldNotUseTheDiskSpaceThatWritesNeed() throws Exception {
        edit(database -> new RecordFileConversion(
                        live(), database.rocks(), database.handle(Family.META), records(database))
                .run(RecordFileConversion.RESERVED_BYTES, database::flush));

        assertEquals(2, files(live()).size());
    }

    @Test
    void shouldKeepACorruptFileUntilItsRecordsAreDeleted() throws IOException {
        flipBit(HEADER_BYTES + 100);
        open();
        assertEquals(second, read("second"));
        assertCorrupt(() -> read("first"));
        assertCorrupt(peer.store::verify);
        peer.store.writeCheckpoint(directory.resolve("checkpoint"));
        assertEquals(1, files(directory.resolve("checkpoint")).size());

        peer.apply(new DeleteLog("first", true));
        peer.close();
        open();

        assertEquals(List.of(), files(live()));
        peer.store.verify();
    }

    @Test
    void shouldFindAFlippedBitInAHeaderOrAChunk() throws IOException {
        for (int at = 0; at < Files.size(file); at += at <= HEADER_BYTES ? 1 : RECORD_BYTES) {
            flipBit(at);
            assertCorrupt(() -> Inspection.verifyFile(file));
            flipBit(at);
        }
        Inspection.verifyFile(file);
    }

    @Test
    void shouldFindAMissingOrTruncatedFile() throws IOException {
        DurableFiles.truncate(file, Files.size(file) - 1);
        assertCorrupt(() -> Inspection.verifyStructure(live()));
        Files.delete(file);
        assertCorrupt(this::open);
    }

    private void open() throws IOException {
        peer = new Fixture(directory.resolve("store"));
    }

    private Path live() throws IOException {
        return Inspection.live(directory.resolve("store"));
    }

    private List<Bytes> append(String log) {
        List<Bytes> records = Stream.generate(this::randomRecord).limit(RECORDS).toList();
        peer.apply(new Append(log, Records.of(records), 0));
        return records;
    }

    private Bytes randomRecord() {
        byte[] record = new byte[RECORD_BYTES];
        random.nextBytes(record);
        return Bytes.unsafeWrap(record);
    }

    private List<Bytes> read(String log) {
        return peer.read(log, 1).stream().map(LogRecord::value).toList();
    }

    private int stateHash() {
        try (View view = peer.store.view()) {
            return view.stateHash();
        }
    }

    private void assertHasAllRecords() {
        assertEquals(first, read("first"));
        assertEquals(second, read("second"));
        assertEquals(hash, stateHash());
        peer.store.verify();
    }

    private static void assertCorrupt(Executable action) {
        FaultException found = assertThrows(FaultException.class, action);
        assertTrue(found.isCorruption(), found.getMessage());
    }

    private void flipBit(int offset) throws IOException {
        byte[] contents = Files.readAllBytes(file);
        contents[offset] ^= 4;
        Files.write(file, contents);
    }

    private static List<Path> files(Path database) throws IOException {
        return DurableFiles.list(database).stream()
                .filter(path -> RecordFileFormat.isRecordFile(path.toString()))
                .toList();
    }

    /** The rows and the files of a database. */
    private record Raw(RocksDB rocks, List<ColumnFamilyHandle> handles) {
        ColumnFamilyHandle handle(Family family) {
            return handles.get(family.ordinal());
        }

        void flush() throws RocksDBException {
            try (FlushOptions options = new FlushOptions()) {
                rocks.flush(options, handles);
            }
        }
    }

    /** Opens the database without the store, which would convert the files. */
    private void edit(ThrowingConsumer<Raw> change) throws Exception {
        List<ColumnFamilyDescriptor> families = Stream.of(Family.values())
                .filter(family -> !family.isCreatedOnDemand())
                .map(family -> new ColumnFamilyDescriptor(family.label()))
                .toList();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (RocksDB rocks = RocksDB.open(live().toString(), families, handles)) {
            Raw database = new Raw(rocks, handles);
            assertDoesNotThrow(() -> change.accept(database));
            database.flush();
            handles.forEach(ColumnFamilyHandle::close);
        }
    }

    private static ColumnFamilyHandle records(Raw database) {
        return database.handle(Family.RECORDS);
    }

    private static List<byte[]> chunkKeys(Raw database) {
        List<byte[]> keys = new ArrayList<>();
        try (RocksIterator rows = database.rocks().newIterator(records(database))) {
            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                keys.add(rows.key());
            }
        }
        return keys;
    }

    /** Writes a file as Cairn 1.1 did. The script {@code formats.sh} opens files that the real release has written. */
    private void moveToFile(Raw database, List<byte[]> keys, long number) throws IOException, RocksDBException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (byte[] key : keys) {
            byte[] chunk = database.rocks().get(records(database), key);
            int checksum = checksum(chunk, chunk.length);
            ByteBuffer pointer =
                    ByteBuffer.allocate(25).put((byte) 0).putLong(number).putLong(frames.size());
            database.rocks()
                    .put(
                            records(database),
                            key,
                            pointer.putInt(chunk.length).putInt(checksum).array());
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                    .put(key)
                    .putInt(chunk.length)
                    .putInt(checksum);
            frames.write(
                    header.putInt(checksum(header.array(), header.position())).array());
            frames.write(chunk);
        }
        Files.write(RecordFileFormat.path(live(), number), frames.toByteArray());
        byte[] size = ByteBuffer.allocate(Long.BYTES).putLong(frames.size()).array();
        database.rocks().put(database.handle(Family.META), RecordFiles.sizeKey(number), size);
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }

    private static byte[] prefixed(char prefix, byte[] pointer) {
        return ByteBuffer.allocate(1 + pointer.length)
                .put((byte) prefix)
                .put(pointer)
                .array();
    }
}
