package io.cairn.store.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.Shard;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.PinnedView;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.LogSelector;
import io.cairn.store.row.RowTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The work of a reader depends on its own records, and not on those of other logs or shards. */
class PrefixCostTest {
    @TempDir
    Path directory;

    private Fixture fixture;
    private long rowsRead;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void append(int records, IntFunction<String> log) {
        fixture.apply(IntStream.range(0, records)
                .mapToObj(i -> Fixture.append(log.apply(i), 0, "r"))
                .toArray(Command[]::new));
    }

    private LogView counted(View view, ShardIndex index) {
        RowTable table = ((PinnedView) view).rows().userData();
        return new LogView(
                () -> new RowTable() {
                    @Override
                    public byte[] row(Bytes key) {
                        rowsRead++;
                        return table.row(key);
                    }

                    @Override
                    public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
                        table.scan(range, (key, row) -> {
                            rowsRead++;
                            return visitor.test(key, row);
                        });
                    }
                },
                index);
    }

    /** Returns the name and the position of each record, read in pages of the given size. */
    private static List<String> read(LogReader reader, ReadStart start, int pageSize) {
        List<String> records = new ArrayList<>();
        for (Bookmark at = reader.seek(start, () -> {}); at.after() < reader.end(); ) {
            int limit = records.size() + pageSize;
            at = reader.read(
                    at, record -> records.size() < limit && records.add(record.log() + "@" + record.position()));
        }
        return records;
    }

    @Test
    void shouldFindTheLastRecordsOfAQuietPrefixWithoutScanningLaterAppends() {
        for (String quiet : List.of("q/1", "q/2", "q/1")) {
            append(1, i -> quiet);
            append(5000, i -> "busy");
        }
        try (View view = fixture.store.view()) {
            LogReader reader = counted(view, ShardIndex.NONE).reader(LogSelector.prefix("q/"));
            reader.seek(new ReadStart.Last(2), () -> {});

            assertTrue(rowsRead < 1500, rowsRead + " rows");
            assertEquals(List.of("q/1@2"), read(reader, new ReadStart.Last(1), 9));
            assertEquals(List.of("q/2@1", "q/1@2"), read(reader, new ReadStart.Last(2), 9));
            assertEquals(List.of("q/1@1", "q/2@1", "q/1@2"), read(reader, new ReadStart.Last(4), 9));
        }
    }

    @Test
    void shouldReadAFewRowsForEachRecordHoweverManyShardsThereAre() {
        append(5000, i -> "l" + i % 1000);
        int records = 0;
        try (View view = fixture.store.view()) {
            LogView logs = counted(view, new ShardIndex(1 << 20));
            for (int shard = 0; shard < 64; shard++) {
                records += read(logs.reader(LogSelector.prefix("l").with(new Shard(shard, 64))), ReadStart.OLDEST, 1000)
                        .size();
            }
        }
        assertEquals(5000, records);
        assertTrue(rowsRead < 6 * 5000, rowsRead + " rows");
    }

    @Test
    void shouldReadLargeRecordsThatFollowSmallOnes() {
        append(600, i -> "l" + i);
        IntStream.range(0, 40).forEach(i -> fixture.apply(Fixture.append("l" + i, 0, "x".repeat(200_000))));
        try (View view = fixture.store.view()) {
            assertEquals(
                    640,
                    Set.copyOf(read(view.logs().reader(LogSelector.prefix("l")), ReadStart.OLDEST, 1000))
                            .size());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2000, 1 << 20})
    void shouldGiveAShardItsRecordsInViewsOfAnyAge(long indexBytes) {
        Random random = new Random(indexBytes);
        ShardIndex index = new ShardIndex(indexBytes);
        List<View> views = new ArrayList<>();
        for (int step = 0; step < 150; step++) {
            String log = (random.nextInt(5) == 0 ? "other" : "l") + random.nextInt(30);
            fixture.apply(
                    random.nextInt(5) == 0
                            ? new Trim(log, fixture.log(log).next() - random.nextInt(2))
                            : Fixture.append(
                                    log,
                                    0,
                                    Collections.nCopies(1 + random.nextInt(5), "r")
                                            .toArray(String[]::new)));
            views.add(fixture.store.view());
            LogView logs = counted(views.get(Math.max(0, step - random.nextInt(20))), index);
            Shard shard = new Shard(random.nextInt(8), 8);
            List<String> all = read(logs.reader(LogSelector.prefix("l")), ReadStart.OLDEST, 1000);

            assertEquals(
                    all.stream()
                            .filter(record -> shard.contains(record.split("@", -1)[0]))
                            .toList(),
                    read(logs.reader(LogSelector.prefix("l").with(shard)), ReadStart.OLDEST, 1 + random.nextInt(7)));
        }
        views.forEach(View::close);
    }
}
