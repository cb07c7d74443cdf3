/**
 * Client sessions and idempotency keys, which make a retried write take effect only once. Start with {@code Sessions}
 * and {@code IdempotencyKeys}.
 *
 * <h2>Idempotency keys are not evicted when the quota is full</h2>
 *
 * <p>Evicting a key early would silently turn a retried write into a second write. An operator shortens the retention
 * of the keys instead. {@code cairn doctor} reports when idempotency keys are filling the quota.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A client's write is applied twice, or its response goes to another user. Guarded by {@code Sessions} and
 *       {@code KvCalls}. Tested by {@code SessionsTest}, {@code SessionWritesIT}, {@code FaultsIT} and
 *       {@code ExactlyOnceIT}.
 * </ul>
 */
@NullMarked
package io.cairn.store.sessions;

import org.jspecify.annotations.NullMarked;
