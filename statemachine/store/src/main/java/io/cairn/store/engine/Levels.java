package io.cairn.store.engine;

import io.cairn.store.row.Family;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.LevelMetaData;
import org.rocksdb.SstFileMetaData;

/**
 * The tables of a family at one point in time.
 *
 * @param levels the tables of each level that has any, beginning with level 0
 * @param hasLevel0 whether the first of these levels is level 0, whose tables overlap each other
 */
public record Levels(List<List<SstFileMetaData>> levels, boolean hasLevel0) {
    public static Levels of(Database database, Family family) {
        List<List<SstFileMetaData>> all =
                database.rocks().getColumnFamilyMetaData(database.handle(family)).levels().stream()
                        .map(LevelMetaData::files)
                        .toList();
        return new Levels(
                all.stream().filter(level -> !level.isEmpty()).toList(),
                !all.get(0).isEmpty());
    }

    List<SstFileMetaData> tables() {
        return levels.stream().flatMap(List::stream).toList();
    }

    /** Returns the levels whose tables are sorted and do not overlap, which are all but level 0. */
    List<List<SstFileMetaData>> sorted() {
        return levels.subList(hasLevel0 ? 1 : 0, levels.size());
    }

    /** Returns the largest input of a compaction from one level into the next. RocksDB takes all of level 0, or one other table. */
    public long compactionBytesMax() {
        long max = 0;
        for (int i = 0; i < levels.size(); i++) {
            List<SstFileMetaData> next = i + 1 < levels.size() ? levels.get(i + 1) : List.of();
            List<List<SstFileMetaData>> choices = i == 0 && hasLevel0
                    ? List.of(levels.get(0))
                    : levels.get(i).stream().map(List::of).toList();
            for (List<SstFileMetaData> inputs : choices) {
                max = Math.max(max, bytes(inputs) + bytes(overlapping(near(next, inputs), inputs)));
            }
        }
        return max;
    }

    /**
     * Returns the input of a compaction of these tables' key range. RocksDB rewrites the tables that overlap this range,
     * and the tables of the next level that overlap those.
     */
    long rangeBytes(List<SstFileMetaData> tables) {
        long total = 0;
        List<SstFileMetaData> above = List.of();
        for (List<SstFileMetaData> level : levels) {
            total += bytes(overlapping(
                    level, Stream.concat(tables.stream(), above.stream()).toList()));
            above = overlapping(level, tables);
        }
        return total;
    }

    /** Narrows a sorted level to the tables that overlap a single input, without visiting the others. */
    private static List<SstFileMetaData> near(List<SstFileMetaData> sorted, List<SstFileMetaData> inputs) {
        if (inputs.size() > 1) {
            return sorted;
        }
        SstFileMetaData input = inputs.get(0);
        int first = -1 - Collections.binarySearch(sorted, input, (table, key) -> beginsBeforeEnd(key, table) ? 1 : -1);
        int end = first;
        while (end < sorted.size() && beginsBeforeEnd(sorted.get(end), input)) {
            end++;
        }
        return sorted.subList(first, end);
    }

    private static long bytes(List<SstFileMetaData> tables) {
        return tables.stream().mapToLong(SstFileMetaData::size).sum();
    }

    /** Returns the tables of a level that overlap the smallest key range that contains all the inputs. */
    private static List<SstFileMetaData> overlapping(List<SstFileMetaData> level, List<SstFileMetaData> inputs) {
        return level.stream()
                .filter(table -> inputs.stream().anyMatch(input -> beginsBeforeEnd(input, table))
                        && inputs.stream().anyMatch(input -> beginsBeforeEnd(table, input)))
                .toList();
    }

    private static boolean beginsBeforeEnd(SstFileMetaData begins, SstFileMetaData ends) {
        return Arrays.compareUnsigned(begins.smallestKey(), ends.largestKey()) <= 0;
    }
}
