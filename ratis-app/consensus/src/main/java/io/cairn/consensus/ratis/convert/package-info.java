/** Conversions between Cairn's ids, positions and configurations and those of Ratis. */
@NullMarked
package io.cairn.consensus.ratis.convert;

import org.jspecify.annotations.NullMarked;
