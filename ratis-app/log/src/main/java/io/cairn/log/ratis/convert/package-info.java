/** Conversions between Cairn's ids, positions and configurations and those of Ratis. */
@NullMarked
package io.cairn.log.ratis.convert;

import org.jspecify.annotations.NullMarked;
