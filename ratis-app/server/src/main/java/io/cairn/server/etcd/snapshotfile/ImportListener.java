package io.cairn.server.etcd.snapshotfile;

/** Receives warnings and progress while an etcd snapshot is being read. */
public interface ImportListener {
    ImportListener NONE = new ImportListener() {};

    /** Reports something that the operator should know, but that is not a failure. */
    default void warn(String text) {}

    /** Reports how much of a step is done, in any unit. */
    default void progress(String step, long done, long total) {}
}
