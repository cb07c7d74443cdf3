/**
 * Embeds Cairn in an application. {@link io.cairn.embedded.CairnPeer} is one peer of a cluster whose other peers run
 * elsewhere. {@link io.cairn.embedded.CairnCluster} is a complete cluster for tests and demos.
 */
@NullMarked
package io.cairn.embedded;

import org.jspecify.annotations.NullMarked;
