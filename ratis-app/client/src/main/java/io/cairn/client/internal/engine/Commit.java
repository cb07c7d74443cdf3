package io.cairn.client.internal.engine;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.AppendEntry;
import io.cairn.api.log.AppendRequest;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One transaction, with the endings of some tasks. */
final class Commit {
    /** A third of the default {@code --max-request-bytes}. Larger commits are not faster. */
    private static final int BYTES_MAX = 512 << 10;

    /** Bounds the memory of the records, which are kept in case their operations are rejected. */
    private static final int RECORD_BYTES_MAX = 8 << 20;

    /** The default {@code --max-txn-ops}, without the fence. */
    private static final int OPERATIONS_MAX = 127;

    /** More appends than that are nested in transactions of this size. The limit applies to the sum of the sizes along each path. */
    private static final int GROUP_SIZE = 64;

    /** Each run of appends to one log costs the peers rows of its own, so this bounds the time to apply a commit. */
    private static final int RUNS_MAX = 16 * GROUP_SIZE;

    enum Phase implements State<Phase> {
        /** It takes more endings. */
        OPEN,
        SEALED,
        SENT,
        /** It waits for the end of an outage. */
        KEPT;

        @Override
        public boolean leadsTo(Phase next) {
            return next
                    == switch (this) {
                        case OPEN -> SEALED;
                        case SEALED, KEPT -> SENT;
                        case SENT -> KEPT;
                    };
        }
    }

    /** Whether it has or may have several endings. */
    final boolean isShared;

    final List<Ending> endings = new ArrayList<>();
    private Phase phase = Phase.OPEN;
    private long bytes;
    private long recordBytes;
    private int runs;
    private @Nullable String lastLog;

    /** Why it was last kept, or null if it never was. */
    private @Nullable CairnException outage;

    private boolean isInDoubt;

    Commit(boolean isShared) {
        this.isShared = isShared;
    }

    /** Returns whether the operations can share a commit with others, because none of them depends on what is stored. */
    static boolean canShare(List<RequestOp> operations) {
        for (RequestOp operation : operations) {
            AppendRequest append = operation.getRequestAppend();
            if (!operation.hasRequestAppend()
                    || append.getExpected() != 0
                    || append.getExpectedSequence() != 0
                    || append.getConditionsCount() > 0
                    || append.getDueCase() != AppendRequest.DueCase.DUE_NOT_SET
                    || !append.getIdempotencyKey().isEmpty()) {
                return false;
            }
        }
        return operations.size() <= OPERATIONS_MAX;
    }

    Phase phase() {
        return phase;
    }

    void enter(Phase next) {
        phase = phase.to(next);
    }

    void keep(CairnException failure) {
        enter(Phase.KEPT);
        outage = failure;
        isInDoubt |= failure.applied() == Applied.UNKNOWN;
    }

    boolean wasKept() {
        return outage != null;
    }

    /** Returns whether it waits for something that later commits may not need, such as a permission. */
    boolean mayBeOvertaken() {
        return !isShared || (outage != null && Failure.isLasting(outage));
    }

    /** Returns whether an earlier attempt may have taken effect, or may still do so. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    boolean appendsTo(Predicate<String> logs) {
        return runs > 0
                && endings.stream()
                        .flatMap(ending -> ending.operations().stream())
                        .anyMatch(operation ->
                                logs.test(operation.getRequestAppend().getLog()));
    }

    boolean hasRoomFor(Ending ending) {
        long moreBytes = 0;
        for (RequestOp append : ending.operations()) {
            moreBytes += append.getSerializedSize();
        }
        return bytes + moreBytes <= BYTES_MAX
                && recordBytes < RECORD_BYTES_MAX
                && runs + ending.operations().size() <= RUNS_MAX;
    }

    void add(Ending ending) {
        endings.add(ending);
        for (RequestOp operation : ending.operations()) {
            String log = operation.getRequestAppend().getLog();
            bytes += operation.getSerializedSize();
            runs += log.equals(lastLog) ? 0 : 1;
            lastLog = log;
        }
        for (LogRecord record : ending.task().records) {
            recordBytes += record.value().length();
        }
    }

    /** Replaces the last ending if neither has operations. Passing a record of a shard also passes the earlier ones. */
    boolean absorb(Ending ending) {
        boolean absorbs =
                ending.operations().isEmpty() && endings.getLast().operations().isEmpty();
        if (absorbs) {
            endings.set(endings.size() - 1, ending);
        }
        return absorbs;
    }

    List<Commit> halves() {
        int half = endings.size() / 2;
        return List.of(part(0, half), part(half, endings.size()));
    }

    private Commit part(int from, int to) {
        Commit part = new Commit(true);
        endings.subList(from, to).forEach(part::add);
        part.enter(Phase.SEALED);
        return part;
    }

    /** Returns the transaction, which has the operations in the order in which the handlers returned them. */
    TxnRequest request(RequestOp.Builder fence) {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(fence);
        if (endings.size() == 1) {
            return txn.addAllSuccess(endings.getFirst().operations()).build();
        }
        List<RequestOp> appends = merged();
        if (appends.size() <= OPERATIONS_MAX) {
            return txn.addAllSuccess(appends).build();
        }
        for (int from = 0; from < appends.size(); from += GROUP_SIZE) {
            txn.addSuccessBuilder()
                    .getRequestTxnBuilder()
                    .addAllSuccess(appends.subList(from, Math.min(appends.size(), from + GROUP_SIZE)));
        }
        return txn.build();
    }

    /** Merges only neighbors, because a reader of a prefix would see any other merge as a different order. */
    private List<RequestOp> merged() {
        List<RequestOp> all =
                endings.stream().flatMap(ending -> ending.operations().stream()).toList();
        List<RequestOp> merged = new ArrayList<>(runs);
        for (int from = 0, to = 1; from < all.size(); to++) {
            if (to == all.size()
                    || !all.get(to)
                            .getRequestAppend()
                            .getLog()
                            .equals(all.get(from).getRequestAppend().getLog())) {
                merged.add(to - from == 1 ? all.get(from) : merge(all.subList(from, to)));
                from = to;
            }
        }
        return merged;
    }

    private static RequestOp merge(List<RequestOp> run) {
        AppendRequest.Builder merged = AppendRequest.newBuilder()
                .setLog(run.getFirst().getRequestAppend().getLog())
                .setWrites(AppendRequest.Writes.ONE_PER_RECORD);
        boolean isPlain =
                run.stream().allMatch(operation -> operation.getRequestAppend().getEntriesCount() == 0);
        for (RequestOp operation : run) {
            AppendRequest append = operation.getRequestAppend();
            if (append.getTracesCount() > 0) {
                int before = merged.getRecordsCount() + merged.getEntriesCount();
                append.getTracesMap().forEach((index, trace) -> merged.putTraces(before + index, trace));
            }
            if (isPlain) {
                merged.addAllRecords(append.getRecordsList());
            } else {
                append.getRecordsList()
                        .forEach(value ->
                                merged.addEntries(AppendEntry.newBuilder().setValue(value)));
                merged.addAllEntries(append.getEntriesList());
            }
        }
        return RequestOp.newBuilder().setRequestAppend(merged).build();
    }
}
