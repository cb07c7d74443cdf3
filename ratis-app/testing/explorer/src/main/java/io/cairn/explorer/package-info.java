/** Runs scenarios of faults and membership changes on real peers in one JVM, and checks Raft's guarantees. */
@NullMarked
package io.cairn.explorer;

import org.jspecify.annotations.NullMarked;
