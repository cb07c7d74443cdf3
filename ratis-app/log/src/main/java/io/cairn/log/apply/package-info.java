/** Applies committed entries. */
@NullMarked
package io.cairn.log.apply;

import org.jspecify.annotations.NullMarked;
