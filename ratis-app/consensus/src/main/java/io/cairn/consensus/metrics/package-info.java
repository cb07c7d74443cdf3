/**
 * The metrics of the consensus module, and the logging of slow requests. Start with
 * {@link io.cairn.consensus.metrics.ConsensusMetrics}.
 */
@NullMarked
package io.cairn.consensus.metrics;

import org.jspecify.annotations.NullMarked;
