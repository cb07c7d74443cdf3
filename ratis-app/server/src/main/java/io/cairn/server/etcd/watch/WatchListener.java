package io.cairn.server.etcd.watch;

/**
 * Receives the responses for one client's watch stream. The thread of the {@link WatchPump} calls all methods, so they
 * must not block. The listener must immediately buffer or send what it is given.
 */
public interface WatchListener {
    /**
     * Returns whether the listener accepts events now. After returning false, it must call {@link WatchStream#ready}
     * once it accepts events again.
     */
    boolean ready();

    /** The watch was created; precedes all other calls for that id. */
    void created(long id, long revision);

    /** The request to create a watch was rejected. */
    void rejected(Rejection why, long revision);

    /**
     * Begins a response with a watch's matching events from one or more whole revisions. Several responses may be open
     * concurrently.
     *
     * @param revision the revision for the response's header
     */
    Response events(long id, long revision, WatchSpec spec);

    /** A response under construction. It receives at least one event, and is closed whether or not it was sent. */
    interface Response extends AutoCloseable {
        /** The event must not be retained after the call. */
        void add(SharedEvent event);

        default void send() {}

        @Override
        default void close() {}
    }

    /** The watch has received everything up to this revision. */
    void progress(long id, long revision);

    /** All watches of the stream have received everything up to this revision. */
    void progressOfAll(long revision);

    /** The user lost permission to watch; nothing more follows for that id. */
    void ended(long id, Rejection why, long revision);

    /** The client canceled the watch; nothing more follows for that id. */
    void canceled(long id, long revision);

    /** The watch ended because events it still needed were compacted. */
    void compacted(long id, long compactedRevision);

    /** The peer has stopped serving watches. */
    void stopped();

    /** One of the methods above threw, so the stream is unusable. */
    void failed(RuntimeException why);

    /** Why a watch was rejected or ended. */
    enum Rejection {
        /** Authentication is on and the caller is anonymous. */
        NO_USER,
        /** The user or password that the caller logged in with no longer exists. */
        LOGGED_OUT,
        /** The user may not read all keys of the range. */
        DENIED,
        /** The range has keys that may differ between peers while the state machine is suspended. */
        MACHINE_SUSPENDED,
        /** The range ends where it begins, or before. */
        EMPTY_RANGE,
        /** The id is already in use on this stream. */
        DUPLICATE_ID,
        /** The start revision is negative. The client receives the same error text as for a compacted revision. */
        NEGATIVE_REVISION,
        /** This peer has reached its watch limit. */
        TOO_MANY
    }
}
