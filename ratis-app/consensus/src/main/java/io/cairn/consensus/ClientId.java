package io.cairn.consensus;

import java.net.InetSocketAddress;

/** Identifies a client for fair queuing. Compared by value. */
public sealed interface ClientId {
    /** The application that embeds the peer, or a caller inside the peer. */
    ClientId LOCAL = new Local();

    /** An authenticated user, however many connections it has. */
    record User(String name) implements ClientId {}

    /** A connection whose caller is not authenticated. */
    record Connection(InetSocketAddress address) implements ClientId {}

    /** See {@link #LOCAL}. */
    record Local() implements ClientId {}
}
