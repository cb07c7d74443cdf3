/**
 * Stores Ratis' own metrics in plain Dropwizard registries, which the rest of the server can read. Start with
 * {@link io.cairn.consensus.ratis.metrics.RatisRegistries}.
 */
@NullMarked
package io.cairn.consensus.ratis.metrics;

import org.jspecify.annotations.NullMarked;
