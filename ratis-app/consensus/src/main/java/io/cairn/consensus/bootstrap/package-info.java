/** Bootstrap from a data directory into a cluster: identity, founding, and rejoining after data loss. */
@NullMarked
package io.cairn.consensus.bootstrap;

import org.jspecify.annotations.NullMarked;
