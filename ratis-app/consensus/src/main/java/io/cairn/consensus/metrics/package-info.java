/** Metrics of the consensus module, and logging of slow requests. */
@NullMarked
package io.cairn.consensus.metrics;

import org.jspecify.annotations.NullMarked;
