/**
 * Converts IDs, indexes and configurations between Cairn's types and those of Ratis. Start with
 * {@link io.cairn.consensus.ratis.convert.RaftIds}.
 */
@NullMarked
package io.cairn.consensus.ratis.convert;

import org.jspecify.annotations.NullMarked;
