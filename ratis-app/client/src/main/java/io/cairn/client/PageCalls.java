package io.cairn.client;

import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.client.internal.FollowStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The calls that read records at one level of consistency.
 *
 * @param pages sends a request for one page
 */
record PageCalls(Function<ReadRequest, CompletableFuture<ReadResponse>> pages, FollowStream subscribers) {}
