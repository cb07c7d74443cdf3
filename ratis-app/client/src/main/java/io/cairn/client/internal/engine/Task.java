package io.cairn.client.internal.engine;

import io.cairn.client.LogRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One attempt to process a record or a batch. Its source defines what the outcome does. */
abstract class Task {
    enum Phase implements State<Phase> {
        READY,
        RUNNING,
        /** The handler has ignored its interrupt. */
        HUNG,
        /** The task has an ending. It gets another one if the cluster rejects that. */
        ENDED;

        @Override
        public boolean leadsTo(Phase next) {
            return switch (this) {
                case READY -> next == RUNNING || next == ENDED;
                case RUNNING -> next == HUNG || next == ENDED;
                case HUNG, ENDED -> next == ENDED;
            };
        }
    }

    final List<LogRecord> records;

    /** Begins at 1. */
    final int attempt;

    private Phase phase = Phase.READY;

    Task(List<LogRecord> records, long attempt) {
        this.records = records;
        this.attempt = Math.clamp(attempt, 1, Integer.MAX_VALUE - 1);
    }

    /** Returns the sequence number of the last record. */
    final long sequence() {
        return records.getLast().sequence();
    }

    final Phase phase() {
        return phase;
    }

    final void enter(Phase next) {
        phase = phase.to(next);
    }

    /** Returns the key under which the problems of this task and of its successors are reported. */
    abstract Object owner();

    /** Stores or acts on the outcome, and enters {@link Phase#ENDED}. */
    abstract void end(Ending ending);

    /** Leaves the record to other instances, but keeps the right to commit it until one takes it. Enters {@link Phase#HUNG}. */
    abstract void offer();

    /** Prepares for a call that may take this long. */
    void begin(Duration timeout) {}

    /** Keeps the record for a call that may take this long from now. */
    CompletableFuture<?> extend(Duration timeout) {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns whether the outcome of the handler does not count, because it depends on earlier records that are not stored. */
    boolean isCancelled() {
        return false;
    }

    /** Returns whether the attempts are used up, although no worker has seen the last one fail. */
    boolean isExhausted() {
        return false;
    }

    /** Returns whether the handler is told why the operations of the previous attempt were rejected. */
    boolean explainsRejections() {
        return false;
    }

    /** Stores the operations of earlier records if some append to these logs. Returns null if the handler need not wait. */
    @Nullable
    CompletableFuture<Void> storeEarlier(Predicate<String> logs) {
        return null;
    }
}
