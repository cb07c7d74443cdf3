package io.cairn.consensus.peer;

import io.cairn.store.model.Configuration;
import java.util.function.Supplier;

/**
 * The client and the service for calls between this peer and the other members.
 *
 * @param configuration the current participants; empty while this peer belongs to no cluster
 */
public record PeerNetwork(long ownId, Supplier<Configuration> configuration, PeerCalls calls, PeerService service) {}
