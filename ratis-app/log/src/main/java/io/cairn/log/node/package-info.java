/** Assembles the parts of the log into one peer. */
@NullMarked
package io.cairn.log.node;

import org.jspecify.annotations.NullMarked;
