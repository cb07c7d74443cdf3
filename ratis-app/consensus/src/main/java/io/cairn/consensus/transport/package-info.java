/**
 * Carries requests and responses between peers, as length-prefixed frames over Netty. This package does not interpret
 * their content. Start with {@link io.cairn.consensus.transport.PeerTransport} for the client side and
 * {@link io.cairn.consensus.transport.PeerPort} for the server side.
 *
 * <h2>A request stays on its event loop</h2>
 *
 * <p>The event loop that reads a client's request also looks up a single key and writes the response, so the responses
 * of a batch share system calls ({@code EventLoops}). One of the loops also runs the proposer and this peer's calls to
 * other peers, so a write on that loop reaches Ratis or the leader without a thread switch.
 *
 * <p>The cost is that a lookup that waits for the disk delays the other clients of its loop. On the proposer's loop it
 * delays all of this peer's writes, and on the leader it can delay the next entry. The calls
 * about health and membership therefore have a loop of their own.
 */
@NullMarked
package io.cairn.consensus.transport;

import org.jspecify.annotations.NullMarked;
