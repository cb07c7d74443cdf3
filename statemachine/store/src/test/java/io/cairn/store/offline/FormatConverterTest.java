package io.cairn.store.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Versions;
import io.cairn.store.engine.BatchWriter;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.ReadStart;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Retention;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Writes the old rows by hand. scripts/dev/test/old-backup.sh has the backup of a real old build. */
class FormatConverterTest {
    private static final Versions BANK = new Versions(ClusterVersion.OLDEST, new Versions.Machine("Bank", 2));

    @TempDir
    private Path directory;

    private long hash;

    @BeforeEach
    void fill() throws IOException {
        try (Fixture fixture = new Fixture(directory)) {
            fixture.timeMillis = 5000;
            fixture.apply(Fixture.put("k", "v"), Fixture.append("orders", 0, "first"));
            hash = fixture.hash(0);
        }
    }

    private static ByteWriter oldMachine(ByteWriter out) {
        Versions.Machine.write(out.writeByte(0), BANK.machine());
        return out;
    }

    /** @param appliedFields how many of its six fields the applied row has */
    private void setBackTo(int format, int appliedFields) throws IOException, RocksDBException {
        Database database = Database.open(Inspection.live(directory), StoreOptions.DEFAULTS, false);
        try (BatchWriter writer = new BatchWriter()) {
            byte[] applied = database.rocks().get(database.handle(Family.META), MetaRows.APPLIED);
            writer.writeMeta(database, MetaRows.APPLIED, Arrays.copyOf(applied, appliedFields * Long.BYTES));
            writer.writeMeta(database, MetaRows.FORMAT_ROW, new byte[] {(byte) format});
            writer.writeMeta(database, MetaRows.MEMBERSHIP, new byte[3]);
            if (format > 1) {
                writer.writeMeta(
                        database, MetaRows.MACHINE, oldMachine(new ByteWriter()).toArray());
            }
            database.flush();
        } finally {
            database.release();
        }
    }

    @Test
    void shouldKeepKeysLogsTimeAndMachineOfVersion4() throws Exception {
        setBackTo(4, 6);

        FormatConverter.convert(directory);

        try (Fixture converted = new Fixture(directory)) {
            assertEquals(hash, converted.hash(0));
            assertEquals(1, converted.read("orders", 1).size());
            assertEquals(5000, converted.store.status().timeMillis());
            assertEquals(BANK, converted.store.status().versions());
        }
    }

    @Test
    void shouldOrderTheLogsOfVersion5ByTimeAndLeaveOutWhatIsTrimmed() throws Exception {
        Database database = Database.open(Inspection.live(directory), StoreOptions.DEFAULTS, false);
        try (BatchWriter writer = new BatchWriter()) {
            writer.writeMeta(database, MetaRows.FORMAT_ROW, new byte[] {5});
            putOldHead(database, "old/a", 2, 4);
            putOldChunk(database, "old/a", 1, 6000, "trimmed", "a");
            putOldChunk(database, "old/a", 3, 8000, "c");
            putOldHead(database, "old/b", 1, 2);
            putOldChunk(database, "old/b", 1, 7000, "b");
            database.flush();
        } finally {
            database.release();
        }

        FormatConverter.convert(directory);

        List<String> records = new ArrayList<>();
        try (Fixture converted = new Fixture(directory);
                View view = converted.store.view()) {
            LogReader reader = view.logs().reader(LogSelector.prefix("old/"));
            reader.read(
                    reader.seek(ReadStart.OLDEST, () -> {}),
                    record -> records.add(record.position() + record.value().text()));
            assertEquals(new LogInfo("old/a", 2, 4, 2, new Retention(9, 0, 0)), converted.log("old/a"));
        }
        assertEquals(List.of("2a", "1b", "3c"), records);
    }

    private static void putOldHead(Database database, String log, long first, long next) throws RocksDBException {
        ByteWriter row = new ByteWriter()
                .writeFixed64(first)
                .writeFixed64(next)
                .writeFixed64(0)
                .writeFixed64(0);
        database.rocks()
                .put(
                        Bytes.utf8("h" + log).unsafeArray(),
                        row.writeVarint(9).writeVarint(0).writeVarint(0).toArray());
    }

    private static void putOldChunk(Database database, String log, long first, long millis, String... records)
            throws RocksDBException {
        byte[] name = Bytes.utf8("r" + log).next().unsafeArray();
        ByteWriter row = new ByteWriter()
                .writeVarint(first)
                .writeVarint(0)
                .writeVarint(millis)
                .writeTexts(List.of(records));
        database.rocks()
                .put(
                        ByteBuffer.allocate(name.length + Long.BYTES)
                                .put(name)
                                .putLong(first + records.length - 1)
                                .array(),
                        row.toArray());
    }

    @Test
    void shouldKeepTheKeysOfVersion1() throws Exception {
        setBackTo(1, 4);

        FormatConverter.convert(directory);

        try (Fixture converted = new Fixture(directory)) {
            assertEquals(hash, converted.hash(0));
            assertEquals(Versions.INITIAL, converted.store.status().versions());
        }
    }

    @Test
    void shouldConvertOnlyOnce() throws Exception {
        setBackTo(4, 6);
        FormatConverter.convert(directory);

        assertFalse(FormatConverter.isNeeded(Inspection.live(directory)));
    }

    @Test
    void shouldNotOpenAStoreThatIsNotConverted() throws Exception {
        setBackTo(4, 6);

        IOException refused = assertThrows(IOException.class, () -> new Fixture(directory));

        assertTrue(refused.getMessage().contains("has format 4, this build knows none below 6"), refused.getMessage());
    }

    @Test
    void shouldReadTheHeaderInAnOldSnapshotFile() throws IOException {
        byte[] header =
                oldMachine(new ByteWriter().writeVarint(4).writeVarint(5000)).toArray();

        assertEquals(BANK, UserDataExport.readHeader(new ByteReader(header)).versions());
    }
}
