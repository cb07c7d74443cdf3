/**
 * Clients that try to exhaust a peer's resources, and the well-behaved ("quiet") client that the peer must keep
 * serving. None of them changes a key during a run, so the checks can ignore them.
 */
@NullMarked
package io.cairn.chaos.hostile;

import org.jspecify.annotations.NullMarked;
