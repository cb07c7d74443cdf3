package io.cairn.client.replica;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.client.replica.SavedState.Seal;
import io.cairn.common.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A log that holds at most one snapshot, as it was at one moment: the pieces of a {@link SavedState}, then its seal.
 *
 * @param written when its last record was appended
 * @param seal empty unless it ends with one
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

    /** Empty if the log does not have this position. */
    static Optional<LogRecord> entry(Log log, long position) {
        return entries(log, position, 1).stream().findFirst();
    }

    private static List<LogRecord> entries(Log log, long from, long count) {
        try (Stream<LogRecord> entries = log.read(from)) {
            return entries.limit(count).toList();
        } catch (CairnException e) {
            if (e.kind() == Kind.TRIMMED || e.kind() == Kind.WRONG_POSITION) {
                return List.of();
            }
            throw e;
        }
    }

    /** Of the last command in the snapshot; 0 if there is none. */
    long position() {
        return seal.map(Seal::position).orElse(0L);
    }

    /** Empty if the snapshot is unfinished, damaged, or has been replaced. */
    Optional<SavedState> download() {
        return seal.map(found -> new SavedState(found, pieces())).filter(SavedState::matchesSeal);
    }

    private List<Bytes> pieces() {
        return entries(client.log(name), first, next - 1 - first).stream()
                .map(LogRecord::value)
                .toList();
    }

    /**
     * Replaces the content. Every append expects its position, so a second writer needs no lock to keep out the first.
     *
     * @param withSeal commits together with the seal
     * @throws CairnException WRONG_POSITION if somebody else has appended since the survey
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
