package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Rejection;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.HashResult;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.ReadStart;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** A store with one member, whose batches are numbered as its proposer would number them. */
public final class Fixture implements AutoCloseable {
    public static final long ORIGIN = 0xA1;
    static final long NONCE = 77;
    private static final StoreOptions OPTIONS = new StoreOptions(8 << 20, 4 << 20);

    public final Store store;
    public long index;
    public long sequence;
    /** The timestamp of the next entries. */
    public long timeMillis;

    public Fixture(Path directory) throws IOException {
        this(Store.open(directory, OPTIONS));
    }

    /** @param entryBytesMax the {@code EntryLimit} of members that have not published theirs */
    public Fixture(Path directory, long entryBytesMax) throws IOException {
        this(Store.open(directory, OPTIONS, entryBytesMax));
    }

    public Fixture(Path directory, StoreOptions options) throws IOException {
        this(Store.open(directory, options));
    }

    private Fixture(Store opened) {
        store = opened;
        index = store.lastEntry().index();
        if (index == 0) {
            store.applyConfiguration(next(), configuration(ORIGIN));
        } else {
            DedupEntry row = store.status().dedupEntry(ORIGIN);
            sequence = row == null ? 0 : row.sequence();
        }
    }

    public static Configuration configuration(long... voters) {
        return new Configuration(participants(voters), List.of());
    }

    static List<Participant> participants(long... voters) {
        return Arrays.stream(voters)
                .mapToObj(id -> new Participant(id, "host" + id + ":2380", true))
                .toList();
    }

    public EntryId next() {
        return new EntryId(1, ++index);
    }

    public Batch batch(List<Envelope> sent) {
        return new Batch(ORIGIN, 1, NONCE, ++sequence, sent);
    }

    public Batch batch(Command... commands) {
        return batch(Arrays.stream(commands).map(Envelope::of).toList());
    }

    /** Applies one entry with these commands. */
    public List<Outcome> apply(Command... commands) {
        return apply(Arrays.stream(commands).map(Envelope::of).toList());
    }

    public List<Outcome> apply(List<Envelope> sent) {
        return ((BatchResult.Executed)
                        store.apply(next(), timeMillis, List.of(batch(sent))).get(0))
                .outcomes();
    }

    public List<Outcome> apply(Envelope first, Envelope... more) {
        return apply(Stream.concat(Stream.of(first), Stream.of(more)).toList());
    }

    public Outcome applyOne(Envelope sent) {
        return apply(List.of(sent)).get(0);
    }

    public Outcome applyOne(Command command) {
        return apply(command).get(0);
    }

    public LogInfo log(String name) {
        try (View view = store.view()) {
            return view.logs().info(name);
        }
    }

    public List<LogView.LogRecord> read(String name, long from) {
        List<LogView.LogRecord> entries = new ArrayList<>();
        try (View view = store.view()) {
            LogReader reader = view.logs().reader(LogSelector.log(name));
            reader.read(reader.seek(new ReadStart.Position(from), () -> {}), entries::add);
        }
        return entries;
    }

    /** The number of rows of this kind that are stored. */
    public int rows(UserDataRows kind) {
        return values(kind).size();
    }

    /** The rows of this kind that are stored. */
    public List<byte[]> values(UserDataRows kind) {
        return readUserData(table -> table.first(kind.range(KeyRange.all()), Integer.MAX_VALUE).stream()
                .map(Map.Entry::getValue)
                .toList());
    }

    public <T> T readUserData(Function<RowTable, T> read) {
        try (PinnedView view = (PinnedView) store.view()) {
            return read.apply(view.rows().userData());
        }
    }

    /** The reason for which a write was rejected. */
    public static String rejection(Outcome outcome) {
        return ((Rejection) ((Outcome.Failed) outcome).cause()).reason();
    }

    public static Append append(String log, long expected, String... records) {
        return new Append(
                log, Records.of(Arrays.stream(records).map(Bytes::utf8).toList()), expected);
    }

    public long hash(long revision) {
        try (View view = store.view()) {
            return Integer.toUnsignedLong(((HashResult.Hash) view.hash(revision)).hash());
        }
    }

    public Outcome range(Range range) {
        try (View view = store.view()) {
            return view.range(range);
        }
    }

    public List<KeyValue> all() {
        return ((Outcome.Range) range(Range.of(KeyRange.all()))).kvs();
    }

    public long compactedAndCollected(long revision) {
        applyOne(new Compact(revision));
        long looked = 0;
        for (int rows = store.tables().collectGarbage(3);
                rows > 0;
                rows = store.tables().collectGarbage(3)) {
            looked += rows;
        }
        return looked;
    }

    public static Put put(String key, String value) {
        return Put.of(Bytes.utf8(key), Bytes.utf8(value));
    }

    public static DeleteRange delete(String key) {
        return new DeleteRange(KeyRange.single(Bytes.utf8(key)), false);
    }

    @Override
    public void close() {
        store.close();
    }
}
