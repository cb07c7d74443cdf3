package io.cairn.client;

import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Kv.DeleteResult;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.internal.PendingCall;
import io.cairn.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a range in one request or, if the cluster rejects that as too large, in ascending parts. One step runs at a
 * time.
 */
final class RangeDelete {
    /**
     * The initial number of keys per part, which is halved whenever a part is too large. Even a peer with the minimum
     * memory can delete this many keys of up to 150 bytes in one revision.
     */
    static final int PART_KEYS = 32_768;

    private final BiFunction<KeyRange, GetOptions, CompletableFuture<GetResult>> read;
    private final Function<KeyRange, CompletableFuture<DeleteResult>> delete;
    private final PendingCall<DeleteResult> result = new PendingCall<>(true);
    private final List<KeyValue> previous = new ArrayList<>();
    private long deleted;

    RangeDelete(
            BiFunction<KeyRange, GetOptions, CompletableFuture<GetResult>> read,
            Function<KeyRange, CompletableFuture<DeleteResult>> delete) {
        this.read = read;
        this.delete = delete;
    }

    CompletableFuture<DeleteResult> start(KeyRange range) {
        result.after(delete.apply(range), (outcome, failure) -> {
            if (isTooLarge(failure) && !range.end().isEmpty()) {
                findPart(range, PART_KEYS);
            } else {
                result.finish(outcome, failure);
            }
        });
        return result;
    }

    private static boolean isTooLarge(@Nullable Throwable failure) {
        return failure instanceof CairnException known
                && known.kind() == Kind.TOO_LARGE
                && known.applied() == Applied.NO;
    }

    private void findPart(KeyRange rest, int keys) {
        if (result.isDone()) {
            return;
        }
        result.after(read.apply(rest, GetOptions.DEFAULTS.keysOnly().limit(keys)), (page, failure) -> {
            if (failure != null) {
                fail(failure);
            } else if (!result.isDone()) {
                deletePart(rest, page, keys);
            }
        });
    }

    private void deletePart(KeyRange rest, GetResult page, int keys) {
        int found = page.kvs().size();
        boolean last = !page.more();
        Bytes end = last ? rest.end() : page.kvs().get(found - 1).key().next();
        result.after(delete.apply(KeyRange.between(rest.start(), end)), (part, failure) -> {
            if (isTooLarge(failure) && found > 1) {
                findPart(rest, found / 2);
            } else if (failure != null) {
                fail(failure);
            } else {
                deleted += part.deleted();
                previous.addAll(part.previous());
                if (last) {
                    result.complete(new DeleteResult(part.header(), deleted, previous));
                } else {
                    findPart(KeyRange.between(end, rest.end()), keys);
                }
            }
        });
    }

    /**
     * Fails the delete. If a part has already been deleted, the outcome is UNKNOWN, because the range is only partly
     * deleted.
     */
    private void fail(Throwable failure) {
        if (failure instanceof CairnException known && (deleted > 0 || known.applied() == Applied.YES)) {
            String message = "the range is partly deleted (at least " + deleted + " keys); repeat the delete: "
                    + known.getMessage();
            result.completeExceptionally(new CairnException(known.kind(), Applied.UNKNOWN, message, known));
        } else {
            result.completeExceptionally(failure);
        }
    }
}
