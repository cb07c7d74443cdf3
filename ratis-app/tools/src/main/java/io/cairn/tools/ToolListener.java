package io.cairn.tools;

/**
 * Receives reports from a long operation. Its methods may be called from several threads at once, and must return
 * quickly. By default they do nothing.
 */
public interface ToolListener {
    ToolListener NONE = new ToolListener() {};

    /** Reports a step that was taken or a choice that was made, in one line. */
    default void info(String line) {}

    /** Reports something that the operator should know, but that is not a failure. */
    default void warn(String line) {}

    /**
     * Reports the current step, as often as it advances.
     *
     * @param totalBytes the size of the step; at most 1 if the size is unknown
     */
    default void progress(String step, long doneBytes, long totalBytes) {}
}
