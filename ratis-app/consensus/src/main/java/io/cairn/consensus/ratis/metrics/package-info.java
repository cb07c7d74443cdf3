/** Ratis' own metrics, kept in plain Dropwizard registries that the rest of the server can read. */
@NullMarked
package io.cairn.consensus.ratis.metrics;

import org.jspecify.annotations.NullMarked;
