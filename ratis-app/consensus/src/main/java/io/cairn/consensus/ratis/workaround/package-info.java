/** Workarounds for elections and replication in Ratis 3.3.0. docs/internals/ratis.md lists each with its test. */
@NullMarked
package io.cairn.consensus.ratis.workaround;

import org.jspecify.annotations.NullMarked;
