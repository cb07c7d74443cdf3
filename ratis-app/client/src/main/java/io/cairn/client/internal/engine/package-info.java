/**
 * The engine that runs consumers and workers. Not part of the API.
 *
 * <p>A {@code Source} acquires records, as the shards of a cursor or as the jobs of a queue, and offers each as a
 * {@code Task}. {@code HandlerCalls} passes it to the handler. {@code Attempts} turns the outcome into an {@code Ending}, by
 * the rules of {@code RetryPolicy}, and a {@code Committer} stores that together with the source's fence.
 *
 * <p>All state is guarded by the lock of one {@code EventLoop}, and only the handler runs outside it. After each event, every
 * part looks at its state and starts what is due. Nothing else blocks, and the clock, the threads and the {@code Cluster} are
 * passed in, so the engine also runs on one thread in simulated time.
 *
 * <p>Handlers run on platform threads. On virtual threads, a few handlers that compute would delay all other jobs, and the
 * application's own virtual threads.
 */
@NullMarked
package io.cairn.client.internal.engine;

import org.jspecify.annotations.NullMarked;
