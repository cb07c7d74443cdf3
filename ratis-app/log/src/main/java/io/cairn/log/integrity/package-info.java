/** Finds out whether the data of this peer equals that of the others. */
@NullMarked
package io.cairn.log.integrity;

import org.jspecify.annotations.NullMarked;
