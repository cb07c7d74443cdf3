package io.cairn.consensus.transport;

/**
 * The kinds of request. Each kind has its own connection, so that a heartbeat never waits behind a large message. The
 * ordinal is sent over the wire: add new constants at the end.
 */
public enum RpcMethod {
    /** One of Cairn's own calls, which may block or be large. */
    CALL,
    /** One of Cairn's own calls that is small and served from memory. */
    QUICK_CALL,
    /** An AppendEntries request that carries entries, or a commit index that must not overtake earlier entries. */
    APPEND_ENTRIES,
    /** An AppendEntries request without entries. It may overtake other requests. */
    HEARTBEAT,
    REQUEST_VOTE,
    INSTALL_SNAPSHOT,
    START_ELECTION,
    /** An empty request with an empty response, which measures the network.  */
    PING
}
