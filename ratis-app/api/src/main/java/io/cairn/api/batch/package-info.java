/** Requests that share one call. Start with {@code batch.proto}. */
@NullMarked
package io.cairn.api.batch;

import org.jspecify.annotations.NullMarked;
