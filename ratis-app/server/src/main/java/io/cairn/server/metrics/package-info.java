/**
 * The metrics of the client API and of the process, and their output in the Prometheus text format. Start with
 * {@code PeerGauges} and {@code PrometheusText}.
 */
@NullMarked
package io.cairn.server.metrics;

import org.jspecify.annotations.NullMarked;
