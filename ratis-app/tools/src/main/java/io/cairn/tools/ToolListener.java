package io.cairn.tools;

/** Follows a long operation. May be called from several threads at once, and must be quick. By default it ignores everything. */
public interface ToolListener {
    ToolListener NONE = new ToolListener() {};

    /** Reports a step that was taken or a choice that was made, in one line. */
    default void info(String line) {}

    /** Reports something that the operator should know, but that is no failure. */
    default void warn(String line) {}

    /**
     * Reports the current step, as often as it advances.
     *
     * @param totalBytes at most 1 if the size of the step is not known
     */
    default void progress(String step, long doneBytes, long totalBytes) {}
}
