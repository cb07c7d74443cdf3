/**
 * A peer's data directory: its layout, its lock, the identity that it belongs to, and the marker files that tell the
 * next start why the peer stopped.
 */
@NullMarked
package io.cairn.consensus.directory;

import org.jspecify.annotations.NullMarked;
