/**
 * The calls between peers that are not part of Raft, with their access checks. Start with
 * {@link io.cairn.consensus.peer.PeerNetwork}. {@code PeerCalls} sends requests, and {@code PeerService} receives them.
 */
@NullMarked
package io.cairn.consensus.peer;

import org.jspecify.annotations.NullMarked;
