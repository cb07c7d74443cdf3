/**
 * The adapter for Apache Ratis 3.3.0, and the only code that imports it. Its API uses entry IDs, configurations and
 * bytes. Indices are one higher than Ratis' zero-based ones, so that 0 means "none". Workarounds for Ratis are in the
 * {@code repair} and {@code storage} packages.
 */
@NullMarked
package io.cairn.consensus.ratis;

import org.jspecify.annotations.NullMarked;
