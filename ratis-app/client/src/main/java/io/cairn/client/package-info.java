/**
 * The Java client of Cairn, with APIs for logs, state machines, keys, leases and watches. Start with
 * {@link io.cairn.client.CairnClient}.
 *
 * <p>A failed call throws a {@link io.cairn.client.CairnException}, which reports whether a write was applied. Types
 * are immutable or thread-safe unless their documentation states otherwise.
 *
 * <p>See {@link io.cairn.client.concurrency} for locks and leader elections, and {@link io.cairn.client.admin} for
 * cluster administration.
 *
 * <h2>A standby consumer watches the cursor</h2>
 *
 * <p>Consumers that share a cursor do not use a lock to decide which of them is active. A lock would need a lease and a
 * key, and the cluster rejects both while its quota is full, which is exactly when a consumer is needed to free space.
 * A standby consumer instead takes over the cursor when records have waited for too long without a commit. An
 * unnecessary takeover is harmless, because it raises the cursor's epoch, which fences the previous consumer.
 */
@NullMarked
package io.cairn.client;

import org.jspecify.annotations.NullMarked;
