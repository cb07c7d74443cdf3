/** Assembles the consensus components into one peer. */
@NullMarked
package io.cairn.consensus.node;

import org.jspecify.annotations.NullMarked;
