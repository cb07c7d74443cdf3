/** Conversions between Cairn's ids and positions and those of Ratis. */
@NullMarked
package io.cairn.log.ratis.model;

import org.jspecify.annotations.NullMarked;
