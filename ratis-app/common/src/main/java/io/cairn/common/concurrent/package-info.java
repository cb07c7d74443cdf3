/**
 * Abstractions for time and threads. Start with {@link io.cairn.common.concurrent.Clock} and
 * {@link io.cairn.common.concurrent.Scheduler}. Logic that must run in the deterministic simulation receives both as
 * parameters.
 *
 * <h2>Background tasks borrow their threads</h2>
 *
 * <p>The disk monitor, the quota and about twenty other components run tasks that can block on a disk. If they
 * shared a thread, a hanging disk would block them all. Each such component therefore has a {@code PooledScheduler},
 * which borrows a thread from a growing pool while it has a task to run. Only the checks that never block, such as the
 * control loop and the election timer, run directly on the timer thread.
 *
 * <h2>Application callbacks run on a replaceable thread</h2>
 *
 * <p>A future that is returned to an application completes on a callback thread ({@code CallbackExecutor}), so that a
 * callback can never block a network thread. A single thread keeps short callbacks in order. If a callback blocks,
 * another thread takes over the remaining ones. A thread that waits for a future completes that future itself
 * ({@code CallbackFuture}), so a blocking call needs no additional thread switch.
 */
@NullMarked
package io.cairn.common.concurrent;

import org.jspecify.annotations.NullMarked;
