/** The metrics of the client API, and the Prometheus text format. */
@NullMarked
package io.cairn.server.metrics;

import org.jspecify.annotations.NullMarked;
