package io.cairn.client.internal.engine;

import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.api.log.TakeJobsResponse;
import io.cairn.client.CairnException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls of {@code log.proto} that the engine makes. None blocks, and each completes or fails with a {@link CairnException} in bounded time. */
public interface Cluster {
    /** Records or notifications that a peer pushes. */
    interface Subscription {
        /**
         * Returns the next page, or an empty list if none has arrived.
         *
         * @throws CairnException if the subscription has failed
         */
        List<StoredRecord> poll();

        /** Returns whether a peer serves this subscription, and has announced no more records. */
        boolean isCaughtUp();

        boolean hasFailed();

        void close();
    }

    CompletableFuture<ReadResponse> read(ReadRequest request);

    CompletableFuture<DescribeCursorResponse> describe(CursorName cursor);

    CompletableFuture<CursorResponse> claim(ClaimCursorRequest request);

    CompletableFuture<TakeJobsResponse> take(TakeJobsRequest request);

    CompletableFuture<?> commit(TxnRequest request);

    /** Returns the ID of a new lease. This works even while the quota is full. */
    CompletableFuture<Long> grant(long ttlSeconds);

    /** Fails with NOT_FOUND if the lease has ended. */
    CompletableFuture<?> renew(long lease);

    CompletableFuture<?> revoke(long lease);

    /** Subscribes to the records of a shard that was acquired. Each listener runs after each response and after a failure, and must not block. */
    Subscription follow(CursorName shard, CursorResponse acquired, Runnable listener);

    /** Reports when the shards of a cursor change hands. */
    Subscription watch(CursorName cursor, Runnable listener);

    /** Reports once that a queue may have a job. */
    Subscription awaitJobs(CursorName queue, Runnable listener);
}
