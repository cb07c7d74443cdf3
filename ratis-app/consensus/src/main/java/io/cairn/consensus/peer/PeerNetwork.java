package io.cairn.consensus.peer;

import io.cairn.store.model.Configuration;
import java.util.function.Supplier;

/**
 * This peer's communication with the other members, in both directions.
 *
 * @param configuration the current participants; empty while this peer belongs to no cluster
 */
public record PeerNetwork(long ownId, Supplier<Configuration> configuration, PeerCalls calls, PeerService service) {}
