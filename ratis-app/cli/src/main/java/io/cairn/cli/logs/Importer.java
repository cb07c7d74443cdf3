package io.cairn.cli.logs;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.Append;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import io.cairn.common.concurrent.DaemonThreads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Appends records in the order of the input, in transactions that demand the position of each record. A repeated import
 * therefore adds nothing twice: when a transaction fails, its records are compared with those that are stored.
 */
final class Importer implements AutoCloseable {
    /** The default {@code --max-txn-ops}. A smaller limit, or a smaller request size, halves the transactions. */
    private static final int OPERATIONS_MAX = 128;

    private static final long BYTES_MAX = 512 << 10;
    private static final int RECORDS_MAX = 4096;

    private static final String NEW_POSITIONS =
            "import into new logs, or give the lines positions after the log's end and omit --renumber";

    /** The number of logs that are compared at the same time. */
    private static final int READERS = 16;

    private final CairnClient client;
    private final boolean skipsTrimmed;
    private final ExecutorService readers =
            DaemonThreads.pool("import", READERS, new ArrayBlockingQueue<>(RECORDS_MAX));
    private List<RecordLine> batch = new ArrayList<>();
    private int operations;
    private long bytes;
    private long imported;
    private long present;
    private final AtomicLong redacted = new AtomicLong();
    private final AtomicLong trimmed = new AtomicLong();

    Importer(CairnClient client, boolean skipsTrimmed) {
        this.client = client;
        this.skipsTrimmed = skipsTrimmed;
    }

    void add(RecordLine line) {
        if (operations + 2 > OPERATIONS_MAX || bytes + line.bytes() > BYTES_MAX || batch.size() == RECORDS_MAX) {
            flush();
        }
        operations += (batch.isEmpty() || !continues(batch.get(batch.size() - 1), line) ? 1 : 0)
                + (line.isRedacted() ? 1 : 0);
        bytes += line.bytes();
        batch.add(line);
    }

    private static boolean continues(RecordLine before, RecordLine line) {
        return before.log().equals(line.log());
    }

    void flush() {
        List<RecordLine> lines = batch;
        batch = new ArrayList<>();
        operations = 0;
        bytes = 0;
        write(lines);
    }

    private void write(List<RecordLine> lines) {
        if (lines.isEmpty()) {
            return;
        }
        try {
            client.kv().commit(transaction(lines));
            imported += lines.size();
        } catch (CairnException e) {
            if (e.kind() == Kind.WRONG_POSITION) {
                writeMissing(lines, e);
            } else if (e.applied() == Applied.YES) {
                // The response of a large transaction cannot be repeated after a failover.
                imported += lines.size();
            } else if (lines.size() > 1
                    && (e.kind() == Kind.TOO_LARGE || e.kind() == Kind.INVALID_REQUEST || e.kind() == Kind.REJECTED)) {
                write(lines.subList(0, lines.size() / 2));
                write(lines.subList(lines.size() / 2, lines.size()));
            } else {
                throw e;
            }
        }
    }

    private static Txn transaction(List<RecordLine> lines) {
        List<Op> operations = new ArrayList<>();
        for (int start = 0, end = 1; start < lines.size(); end++) {
            if (end == lines.size() || !continues(lines.get(end - 1), lines.get(end))) {
                List<RecordLine> run = lines.subList(start, end);
                operations.add(Op.append(
                        run.get(0).log(),
                        Append.of(run.stream().map(RecordLine::record).toList())
                                .at(run.get(0).position())));
                run.stream().filter(RecordLine::isRedacted).forEach(line -> operations.add(line.redaction()));
                start = end;
            }
        }
        return Txn.when().then(operations.toArray(Op[]::new));
    }

    private void writeMissing(List<RecordLine> lines, CairnException failure) {
        Map<String, CompletableFuture<Long>> next = new HashMap<>();
        lines.stream()
                .collect(Collectors.groupingBy(RecordLine::log))
                .forEach((log, own) -> next.put(log, CompletableFuture.supplyAsync(() -> firstMissing(own), readers)));
        List<RecordLine> missing = lines.stream()
                .filter(line -> line.position() >= join(Objects.requireNonNull(next.get(line.log()))))
                .toList();
        if (missing.size() == lines.size()) {
            throw failure;
        }
        present += lines.size() - missing.size();
        write(missing);
    }

    private static long join(CompletableFuture<Long> position) {
        try {
            return position.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Compares the consecutive lines of one log with its records, and returns the first position that it lacks. */
    private long firstMissing(List<RecordLine> lines) {
        RecordLine first = lines.get(0);
        try {
            List<LogRecord> stored = client.log(first.log())
                    .read(Start.position(first.position()), lines.size())
                    .toList();
            for (int i = 0; i < stored.size(); i++) {
                if (!lines.get(i).isStoredAs(stored.get(i))) {
                    throw new CliException(
                            ExitCode.WRONG_POSITION,
                            "the log " + first.log() + " already has another record at position "
                                    + stored.get(i).position()
                                    + "; " + NEW_POSITIONS);
                }
            }
            for (int i = 0; i < stored.size(); i++) {
                if (lines.get(i).erases(stored.get(i))) {
                    client.kv().commit(Txn.when().then(lines.get(i).redaction()));
                    redacted.incrementAndGet();
                }
            }
            return first.position() + stored.size();
        } catch (CairnException e) {
            if (e.kind() == Kind.WRONG_POSITION) {
                throw new CliException(
                        ExitCode.WRONG_POSITION,
                        "the input continues the log " + first.log() + " at position " + first.position()
                                + ", but its next position is " + e.position()
                                + "; import the earlier records first, or use --renumber");
            }
            if (e.kind() != Kind.TRIMMED) {
                throw e;
            }
            if (!skipsTrimmed) {
                throw new CliException(
                        ExitCode.WRONG_POSITION,
                        "position " + first.position() + " of the log " + first.log()
                                + " is trimmed, so it is unknown whether it had this record; use --skip-trimmed if you repeat an import, or "
                                + NEW_POSITIONS);
            }
            int gone = (int) Math.min(lines.size(), e.position() - first.position());
            trimmed.addAndGet(gone);
            return gone == lines.size() ? e.position() : firstMissing(lines.subList(gone, lines.size()));
        }
    }

    long imported() {
        return imported;
    }

    /** Returns the number of records that were skipped because they are stored. */
    long present() {
        return present - trimmed.get();
    }

    /** Returns the number of records that were skipped because their log was trimmed beyond their position. */
    long trimmed() {
        return trimmed.get();
    }

    /** Returns the number of stored records that were redacted, because their lines are. */
    long redacted() {
        return redacted.get();
    }

    @Override
    public void close() {
        readers.shutdownNow();
    }
}
