/** Raises the cluster version, and keeps commands that need a higher version out of the Raft log until then. */
@NullMarked
package io.cairn.consensus.version;

import org.jspecify.annotations.NullMarked;
