package io.cairn.etcd.snapshotfile;

/** Notified while a snapshot of etcd is read. */
public interface ImportListener {
    /** Reports something that the operator should know, but that is no failure. */
    void warn(String text);

    /** Reports how much of a step is done, in any unit. */
    void progress(String step, long done, long total);
}
