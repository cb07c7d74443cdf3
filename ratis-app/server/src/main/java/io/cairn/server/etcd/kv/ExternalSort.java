package io.cairn.server.etcd.kv;

import io.cairn.common.Bytes;
import io.cairn.server.budget.Spool;
import io.cairn.server.rpc.ReadAttempt;
import io.cairn.store.model.KeyValue;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stable merge sort of more key-values than fit on the heap. Sorted runs go to spools, and are merged a few at a
 * time, since each run needs its next value in memory. Not thread-safe.
 */
final class ExternalSort implements AutoCloseable {
    /**
     * The heap size of one run. It exceeds the size limit of a small read ({@code Workers.Lane.SMALL}), so that sorting
     * a small read needs no spool.
     */
    static final long RUN_BYTES = 1 << 20;

    /**
     * The number of runs that are merged at a time. Sorting a gigabyte takes five passes, with four values in memory.
     */
    private static final int FAN_IN = 4;

    private static final int KEY_VALUE_BYTES = 128;

    /** @param merges the number of merges that the run has been through */
    private record Run(Spool spool, int merges) {}

    private final Comparator<KeyValue> order;
    private final long limit;
    private final ReadAttempt attempt;
    private final List<KeyValue> buffer = new ArrayList<>();

    /** The runs, oldest first, which is the order that breaks ties. */
    private final List<Run> runs = new ArrayList<>();

    private long bufferBytes;

    /** @param limit how many of the first key-values are wanted; the others are dropped early */
    ExternalSort(Comparator<KeyValue> order, long limit, ReadAttempt attempt) {
        this.order = order;
        this.limit = limit;
        this.attempt = attempt;
    }

    void add(KeyValue kv) {
        buffer.add(kv);
        bufferBytes += KEY_VALUE_BYTES + kv.key().length() + kv.value().length();
        if (bufferBytes >= RUN_BYTES) {
            addRun(this::drainBuffer, 0);
            while (runs.size() >= FAN_IN && runs.get(runs.size() - FAN_IN).merges() == last().merges()) {
                mergeLastRuns();
            }
        }
    }

    /** Passes the key-values to the consumer in sorted order. Call it once. */
    void drainTo(Consumer<KeyValue> sorted) {
        if (runs.isEmpty()) {
            drainBuffer(sorted);
            return;
        }
        addRun(this::drainBuffer, 0);
        while (runs.size() > FAN_IN) {
            mergeLastRuns();
        }
        merge(runs, sorted);
    }

    private Run last() {
        return runs.get(runs.size() - 1);
    }

    private void drainBuffer(Consumer<KeyValue> sorted) {
        buffer.sort(order);
        buffer.stream().limit(limit).forEach(sorted);
        buffer.clear();
        bufferBytes = 0;
    }

    private void mergeLastRuns() {
        int from = runs.size() - FAN_IN;
        List<Run> inputs = List.copyOf(runs.subList(from, runs.size()));
        addRun(sorted -> merge(inputs, sorted), inputs.get(0).merges() + 1);
        runs.subList(from, from + FAN_IN).clear();
        inputs.forEach(run -> run.spool().close());
    }

    private void addRun(Consumer<Consumer<KeyValue>> source, int merges) {
        Spool spool = attempt.spool();
        runs.add(new Run(spool, merges));
        DataOutputStream out = new DataOutputStream(spool);
        source.accept(kv -> write(kv, out));
    }

    private void merge(List<Run> inputs, Consumer<KeyValue> sorted) {
        List<RunReader> readers = new ArrayList<>();
        try {
            for (Run run : inputs) {
                readers.add(new RunReader(run.spool().open()));
            }
            readers.forEach(RunReader::advance);
            RunReader least;
            for (long count = 0; count < limit && (least = least(readers)) != null; count++) {
                attempt.checkCancelled();
                sorted.accept(least.head);
                least.advance();
            }
        } finally {
            readers.forEach(reader -> reader.source.close());
        }
    }

    private @Nullable RunReader least(List<RunReader> readers) {
        RunReader least = null;
        for (RunReader reader : readers) {
            if (reader.head != null && (least == null || order.compare(reader.head, least.head) < 0)) {
                least = reader;
            }
        }
        return least;
    }

    private static void write(KeyValue kv, DataOutputStream out) {
        try {
            for (Bytes bytes : List.of(kv.key(), kv.value())) {
                out.writeInt(bytes.length());
                out.write(bytes.unsafeArray());
            }
            for (long number : new long[] {kv.createRevision(), kv.modRevision(), kv.version(), kv.lease()}) {
                out.writeLong(number);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        runs.forEach(run -> run.spool().close());
    }

    private static final class RunReader {
        private final Spool.Reader source;
        private final DataInputStream in;

        /** The run's next key-value; null at the end of the run. */
        private @Nullable KeyValue head;

        RunReader(Spool.Reader source) {
            this.source = source;
            this.in = new DataInputStream(new BufferedInputStream(source));
        }

        void advance() {
            try {
                head = source.remaining() == 0 && in.available() == 0 ? null : read();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private KeyValue read() throws IOException {
            Bytes key = readBytes();
            Bytes value = readBytes();
            return new KeyValue(key, in.readLong(), in.readLong(), in.readLong(), value, in.readLong());
        }

        private Bytes readBytes() throws IOException {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            return Bytes.unsafeWrap(bytes);
        }
    }
}
