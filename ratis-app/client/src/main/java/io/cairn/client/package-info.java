/**
 * The Java client of Cairn. Start at {@link io.cairn.client.CairnClient}; every failure is a {@link
 * io.cairn.client.CairnException} that says whether a write was applied. Types are immutable or thread-safe unless
 * they say otherwise.
 *
 * <p>This package has keys, leases and watches; see also {@link io.cairn.client.concurrency} and
 * {@link io.cairn.client.admin}.
 */
@NullMarked
package io.cairn.client;

import org.jspecify.annotations.NullMarked;
