package io.cairn.client.replica;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import io.cairn.client.replica.SavedState.Seal;
import io.cairn.common.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A point-in-time view of a log that holds at most one snapshot. A snapshot consists of the pieces of a
 * {@link SavedState}, followed by a {@link Seal} record that marks it as complete.
 *
 * @param written when the log's last record was appended
 * @param seal the snapshot's seal, which is empty unless the log's last record is a seal
 */
record SnapshotLog(CairnClient client, String name, long first, long next, Instant written, Optional<Seal> seal) {
    static SnapshotLog survey(CairnClient client, String name) {
        Log log = client.log(name);
        Log.Info info = log.info();
        Optional<LogRecord> last = info.first() == info.next() ? Optional.empty() : entry(log, info.next() - 1);
        return new SnapshotLog(
                client,
                name,
                info.first(),
                info.next(),
                last.map(LogRecord::time).orElse(Instant.EPOCH),
                last.map(LogRecord::value).flatMap(Seal::decode));
    }

    /** Reads the record at a position. Returns empty if the log has no such record. */
    static Optional<LogRecord> entry(Log log, long position) {
        return entries(log, position, 1).stream().findFirst();
    }

    private static List<LogRecord> entries(Log log, long from, long count) {
        try (Stream<LogRecord> entries = log.read(Start.position(from), count)) {
            return entries.toList();
        } catch (CairnException e) {
            if (e.kind() == Kind.TRIMMED || e.kind() == Kind.DELETED || e.kind() == Kind.WRONG_POSITION) {
                return List.of();
            }
            throw e;
        }
    }

    /** Returns the position of the last command in the snapshot, or 0 if there is no snapshot. */
    long position() {
        return seal.map(Seal::position).orElse(0L);
    }

    /** Reads the snapshot. Returns empty if it is unfinished, is corrupt, or has been replaced. */
    Optional<SavedState> download() {
        return seal.map(found -> new SavedState(found, pieces())).filter(SavedState::matchesSeal);
    }

    private List<Bytes> pieces() {
        return entries(client.log(name), first, next - 1 - first).stream()
                .map(LogRecord::value)
                .toList();
    }

    /**
     * Replaces the log's content. Every append states its expected position, so concurrent writers exclude each other
     * without a lock.
     *
     * @param withSeal an operation to commit atomically with the seal
     * @throws CairnException WRONG_POSITION if another writer has appended since this view was taken
     */
    void overwrite(SavedState saved, Op withSeal) {
        long position = next;
        for (Bytes piece : saved.pieces()) {
            append(position++, piece, Op.trim(name, next));
        }
        append(position, saved.seal().encode(), withSeal);
    }

    private void append(long position, Bytes record, Op also) {
        client.kv().commit(Txn.when().then(Op.appendAt(name, position, List.of(record)), also));
    }
}
