package io.cairn.server.budget;

/**
 * How a peer's memory is divided. Every limit on memory is derived here.
 *
 * @param heapBytes the heap that the peer may use
 */
public record MemoryPlan(long heapBytes) {
    /** The plan for a peer that has this JVM to itself. */
    public static MemoryPlan ofThisJvm() {
        return new MemoryPlan(Runtime.getRuntime().maxMemory());
    }

    /** Requests that were received, wholly or in part, and are not answered yet. In direct memory, then on the heap. */
    public long requestBytes() {
        return heapBytes / 8;
    }

    /** Responses that are being built, on the heap, or that their clients have not read yet, in direct memory. */
    public long responseBytes() {
        return heapBytes / 8;
    }

    /** The state of open connections and calls, on the heap. */
    public long connectionBytes() {
        return heapBytes / 8;
    }
}
