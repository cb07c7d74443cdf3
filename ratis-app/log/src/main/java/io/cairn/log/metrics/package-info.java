/** The log's meters, and the log of slow requests. */
@NullMarked
package io.cairn.log.metrics;

import org.jspecify.annotations.NullMarked;
