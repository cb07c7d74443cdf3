package io.cairn.client.internal.engine;

import io.cairn.api.log.CursorName;
import io.cairn.api.log.ReadRequest;
import java.time.Duration;

/**
 * What a consumer or worker processes, and its options, which {@code ConsumerOptions} describes.
 *
 * @param start the read whose first record is the first of a new cursor
 * @param batchSize 1 unless the handler takes batches
 */
public record Settings(
        CursorName cursor,
        ReadRequest start,
        int shards,
        int concurrency,
        int batchSize,
        RetryPolicy retries,
        Duration handlerTimeout,
        long leaseSeconds,
        String deadLetterLog,
        boolean skipsRemoved) {}
