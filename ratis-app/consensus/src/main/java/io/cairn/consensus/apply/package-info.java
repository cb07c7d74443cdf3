/** Applies committed entries. */
@NullMarked
package io.cairn.consensus.apply;

import org.jspecify.annotations.NullMarked;
