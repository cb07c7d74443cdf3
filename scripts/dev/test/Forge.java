import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** Changes the last byte of a row of a stopped peer, with valid block checksums: Forge DATABASE FAMILY ROW XOR. */
public final class Forge {
    public static void main(String[] args) throws Exception {
        RocksDB.loadLibrary();
        List<byte[]> families = RocksDB.listColumnFamilies(new Options(), args[0]);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (RocksDB rocks =
                RocksDB.open(args[0], families.stream().map(ColumnFamilyDescriptor::new).toList(), handles)) {
            ColumnFamilyHandle family =
                    handles.get(families.stream().map(String::new).toList().indexOf(args[1]));
            byte[] row = rocks.get(family, args[2].getBytes());
            row[row.length - 1] ^= Byte.parseByte(args[3]);
            rocks.put(family, args[2].getBytes(), row);
        }
    }
}
