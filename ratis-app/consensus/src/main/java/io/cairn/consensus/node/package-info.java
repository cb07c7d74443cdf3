/** Assembles the parts of the log into one peer. */
@NullMarked
package io.cairn.consensus.node;

import org.jspecify.annotations.NullMarked;
