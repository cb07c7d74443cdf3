package io.cairn.consensus.transport;

import java.io.IOException;
import java.io.OutputStream;

/**
 * The body of an outgoing message. It is written straight into network buffers, so a large message is not first copied
 * to an array.
 *
 * @param size the number of bytes that the writer writes
 */
public record Payload(int size, Writer writer) {
    /** Writes the same bytes whenever it is called, on any thread. */
    @FunctionalInterface
    public interface Writer {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Returns a payload that wraps the array without copying it. */
    public static Payload of(byte[] bytes) {
        return new Payload(bytes.length, out -> out.write(bytes));
    }
}
