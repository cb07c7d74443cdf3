/**
 * The data that {@code cairn backup restore} leaves in a data directory, and the bootstrap of a new cluster from it.
 */
@NullMarked
package io.cairn.consensus.restore;

import org.jspecify.annotations.NullMarked;
