/**
 * The load generator of {@code cairn bench}, which works with both Cairn and etcd. {@code BenchCommand} parses the
 * options, and {@code Bench} executes one run.
 */
@NullMarked
package io.cairn.cli.bench;

import org.jspecify.annotations.NullMarked;
