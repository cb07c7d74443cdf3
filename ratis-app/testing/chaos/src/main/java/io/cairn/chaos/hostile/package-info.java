/**
 * Clients that try to exhaust a peer, and the quiet client that must be served meanwhile. None of them changes a key during a
 * run, so the checks need not know of them.
 */
@NullMarked
package io.cairn.chaos.hostile;

import org.jspecify.annotations.NullMarked;
