package io.cairn.server.rpc;

import io.cairn.server.budget.Spool;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/** An encoded message in a spool, as gRPC passes it between marshallers and transports. Any thread may close it. */
public final class SpooledStream extends FilterInputStream implements KnownLength, Drainable {
    /** The maximum size of a message. Together with gRPC's 5-byte prefix, the size must fit in an {@code int}. */
    static final long MESSAGE_BYTES_MAX = Integer.MAX_VALUE - 5;

    private final Spool.Reader reader;
    private final AtomicBoolean closed = new AtomicBoolean();

    private SpooledStream(Spool.Reader reader) {
        super(reader);
        this.reader = reader;
    }

    /** Opens the spool. Throws the client-facing error if the message is too large for gRPC. */
    public static SpooledStream of(Spool message) {
        if (message.size() > MESSAGE_BYTES_MAX) {
            throw tooLarge();
        }
        return new SpooledStream(message.open());
    }

    /**
     * Sends an encoded message on a call of the client port, whose marshallers take a spool in place of any response.
     */
    @SuppressWarnings("unchecked")
    public static void send(Spool message, StreamObserver<?> call) {
        ((StreamObserver<Object>) call).onNext(message);
    }

    static RuntimeException tooLarge() {
        return Status.RESOURCE_EXHAUSTED
                .withDescription("cairn: the response is larger than gRPC's 2 GiB; request fewer keys")
                .asRuntimeException();
    }

    /** Closes this stream, and leaves it to the caller to close the reader. Throws if the call was cancelled. */
    public Spool.Reader detach() {
        if (closed.getAndSet(true)) {
            throw Status.CANCELLED.asRuntimeException();
        }
        return reader;
    }

    public boolean isClosed() {
        return closed.get();
    }

    @Override
    public int available() {
        return Math.toIntExact(reader.remaining());
    }

    /** Copies the whole message through the heap; only small messages take this path. */
    @Override
    public int drainTo(OutputStream target) throws IOException {
        byte[] content = new byte[available()];
        reader.readFully(ByteBuffer.wrap(content));
        target.write(content);
        return content.length;
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            reader.close();
        }
    }
}
