/** The log's meters, and the log of slow requests. */
@NullMarked
package io.cairn.consensus.metrics;

import org.jspecify.annotations.NullMarked;
