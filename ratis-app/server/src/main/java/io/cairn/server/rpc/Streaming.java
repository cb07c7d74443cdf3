package io.cairn.server.rpc;

/** A service that must close its own streams when the server stops. */
public interface Streaming {
    /** Closes open streams with a descriptive error and rejects new ones. Thread-safe; returns immediately. */
    void endStreams();
}
