package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Kv.DeleteResult;
import io.cairn.client.Kv.GetResult;
import io.cairn.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Tests how a split delete stops early. {@code LargeDeleteIT} in cairn-embedded covers success against a real peer. */
class RangeDeleteTest {
    private static final Header HEADER = new Header(1, 1, 1, 1);

    private final List<CompletableFuture<GetResult>> reads = new ArrayList<>();
    private final List<CompletableFuture<DeleteResult>> deletes = new ArrayList<>();

    private CompletableFuture<DeleteResult> start(KeyRange range) {
        CompletableFuture<DeleteResult> result =
                new RangeDelete((part, options) -> pending(reads), part -> pending(deletes)).start(range);
        deletes.get(0).completeExceptionally(failure(Kind.TOO_LARGE));
        return result;
    }

    private static <T> CompletableFuture<T> pending(List<CompletableFuture<T>> calls) {
        calls.add(new CompletableFuture<>());
        return calls.get(calls.size() - 1);
    }

    private static CairnException failure(Kind kind) {
        return new CairnException(kind, Applied.NO, kind.name(), null);
    }

    private static GetResult firstOfSeveral() {
        return new GetResult(HEADER, List.of(new KeyValue(Bytes.utf8("a"), Bytes.EMPTY, 1, 1, 1, 0)), true, 5);
    }

    private static CairnException failureOf(CompletableFuture<DeleteResult> result) {
        assertTrue(result.isDone());
        return assertInstanceOf(
                CairnException.class,
                assertThrows(CompletionException.class, result::join).getCause());
    }

    @Test
    void shouldNotClaimThatNothingWasAppliedOnceAPartIsDeleted() {
        CompletableFuture<DeleteResult> result = start(KeyRange.all());
        reads.get(0).complete(firstOfSeveral());
        deletes.get(1).complete(new DeleteResult(HEADER, 1, List.of()));

        reads.get(1).completeExceptionally(failure(Kind.NO_LEADER));

        assertEquals(Kind.NO_LEADER, failureOf(result).kind());
        assertEquals(Applied.UNKNOWN, failureOf(result).applied());
    }

    @Test
    void shouldGiveUpWhenOneKeyIsTooLarge() {
        CompletableFuture<DeleteResult> result = start(KeyRange.all());
        reads.get(0).complete(firstOfSeveral());

        deletes.get(1).completeExceptionally(failure(Kind.TOO_LARGE));

        assertEquals(Applied.NO, failureOf(result).applied());
    }

    @Test
    void shouldNotSplitASingleKey() {
        assertEquals(Kind.TOO_LARGE, failureOf(start(KeyRange.key("a"))).kind());
    }

    @Test
    void shouldStopWhenCancelled() {
        start(KeyRange.all()).cancel(true);

        assertTrue(reads.get(0).isCancelled());
        assertEquals(1, deletes.size());
    }
}
