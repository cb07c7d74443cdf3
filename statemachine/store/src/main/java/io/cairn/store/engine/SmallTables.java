package io.cairn.store.engine;

import io.cairn.store.model.RewriteBudget;
import io.cairn.store.rocksdb.SmallFiles;
import io.cairn.store.row.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Merges the small tables of a family. RocksDB moves a table that overlaps no other to the last level unchanged, so
 * ascending keys leave one table per flush. Level 0 is left to RocksDB, which limits its number of tables.
 */
public record SmallTables(Database database, Family family) {
    /** The most bytes of neighboring tables that one step merges. */
    private static final long RUN_BYTES_MAX = 32L << 20;

    /** Returns whether there are so many small tables that they should be merged. This call is cheap. */
    public boolean areTooMany() throws RocksDBException {
        long count = 0;
        for (int level = database.rocks().numberLevels(database.handle(family)) - 1; level > 0; level--) {
            count += Long.parseLong(
                    database.rocks().getProperty(database.handle(family), "rocksdb.num-files-at-level" + level));
        }
        return SmallFiles.areTooMany(count, database.sum("rocksdb.live-sst-files-size", Set.of(family)));
    }

    /** Merges neighboring tables, and leaves the large ones alone. Returns false if a step did not fit the budget. */
    public boolean merge(RewriteBudget budget) throws RocksDBException {
        Rewrite rewrite = new Rewrite(database, family, budget);
        boolean complete = true;
        for (List<SstFileMetaData> level : Levels.of(database, family).sorted()) {
            for (List<SstFileMetaData> run : runs(level)) {
                complete &= run.size() == 1 || rewrite.range(run);
            }
        }
        return complete;
    }

    private static List<List<SstFileMetaData>> runs(List<SstFileMetaData> level) {
        List<List<SstFileMetaData>> runs = new ArrayList<>();
        long bytes = 0;
        for (SstFileMetaData table : level) {
            if (runs.isEmpty() || bytes + table.size() > RUN_BYTES_MAX) {
                runs.add(new ArrayList<>());
                bytes = 0;
            }
            runs.getLast().add(table);
            bytes += table.size();
        }
        return runs;
    }
}
