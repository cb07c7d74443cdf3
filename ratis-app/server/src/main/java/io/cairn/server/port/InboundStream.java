package io.cairn.server.port;

import io.cairn.server.budget.ConnectionMemory;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the messages of one HTTP/2 stream, and passes each complete message to gRPC once gRPC has read the previous
 * one. A message is collected only once memory has been reserved for its full length. It is copied to the heap, since a
 * slice of a network buffer would keep the whole buffer allocated. Event loop only.
 */
final class InboundStream {
    /** Each gRPC message begins with a flag and its length. */
    static final int PREFIX_BYTES = 5;

    /** gRPC's side of the stream. */
    interface Sink {
        void accept(ByteBuf data, boolean endOfStream);
    }

    private final Http2Stream stream;
    private final ConnectionMemory memory;
    private final RequestAdmission admission;
    private final int messageBytesMax;
    private final Sink sink;

    private boolean oneMessage = true;
    private Runnable reject = () -> {};

    private @Nullable Status largeRequestError;
    private Consumer<Status> fail = status -> {};
    private @Nullable Future<?> reset;
    private @Nullable ByteBuf prefix;
    private int messageBytes;
    private @Nullable Message message;
    private int widened;

    /** The message that gRPC has received and not parsed yet. */
    private @Nullable Message unread;

    /** The data that arrived while the stream was blocked, or null if there is none. */
    private @Nullable ByteBuf backlog;

    private long backlogCharged;
    private ConnectionMemory.@Nullable Transfer unreadBacklog;
    private boolean awaitsTurn;
    private long admittedBytes;
    private ConnectionMemory.@Nullable Transfer transfer;
    private boolean begun;
    private boolean ended;
    private boolean closed;

    InboundStream(
            Http2Stream stream, ConnectionMemory memory, RequestAdmission admission, int messageBytesMax, Sink sink) {
        this.stream = stream;
        this.memory = memory;
        this.admission = admission;
        this.messageBytesMax = messageBytesMax;
        this.sink = sink;
    }

    int id() {
        return stream.id();
    }

    /**
     * Associates the stream with its call.
     *
     * @param oneMessage whether the call has a single request, which stays charged until the stream closes. The
     *     requests of other calls are charged until gRPC has read them
     * @param reject a callback that fails the call if there is no memory to buffer its data while it waits
     */
    void bind(boolean oneMessage, Runnable reject) {
        this.oneMessage = oneMessage;
        this.reject = reject;
    }

    /**
     * Restricts the stream to small messages, which do not need the request budget. If a larger message arrives,
     * {@code endCall} is called with the error.
     */
    void acceptOnlySmallMessages(Status error, Consumer<Status> endCall) {
        largeRequestError = error;
        fail = endCall;
    }

    /** Returns the error that was passed to {@link #acceptOnlySmallMessages}, or null if that method was not called. */
    @Nullable
    Status largeRequestError() {
        return largeRequestError;
    }

    /** Takes over a scheduled reset, to cancel it when the stream closes. */
    void awaitReset(Future<?> scheduled) {
        reset = scheduled;
    }

    /** Returns the size of the message that is being collected or is waiting for admission, including its prefix. */
    int messageBytes() {
        return messageBytes;
    }

    void receive(ByteBuf data, boolean endOfStream) {
        ended = endOfStream;
        if (backlog != null) {
            keep(data);
        } else if (oneMessage && !begun && !closed && isOneSmallMessage(data)) {
            // In the usual case, the data is one complete, small message, which gRPC parses immediately.
            begun = true;
            sink.accept(data, endOfStream);
        } else {
            collect(data);
        }
    }

    private static boolean isOneSmallMessage(ByteBuf data) {
        int bytes = data.readableBytes();
        return bytes >= PREFIX_BYTES
                && bytes <= RequestAdmission.SMALL_BYTES
                && data.getInt(data.readerIndex() + 1) == bytes - PREFIX_BYTES;
    }

    /** Called when the request budget has admitted the waiting message. */
    void admitted() {
        awaitsTurn = false;
        begin(backlog == null ? Unpooled.EMPTY_BUFFER : backlog);
        resume();
    }

    private void resume() {
        if (backlog != null) {
            collect(backlog);
        }
    }

    private void collect(ByteBuf data) {
        while (!closed && !isBlocked() && (message != null || readPrefix(data) && admit(data))) {
            Message filling = Objects.requireNonNull(message);
            int bytes = Math.min(data.readableBytes(), filling.writableBytes());
            filling.writeBytes(data, bytes);
            if (transfer != null) {
                transfer.moved(bytes);
            }
            if (filling.isWritable()) {
                break;
            }
            deliver(filling);
        }
        if (closed) {
            return;
        }
        if (awaitsTurn || data.isReadable()) {
            block(data);
            return;
        }
        dropBacklog();
        if (ended) {
            // If a message is incomplete, pass its prefix on, so that gRPC reports the error.
            sink.accept(prefix == null ? Unpooled.EMPTY_BUFFER : prefix, true);
        }
    }

    private boolean isBlocked() {
        return awaitsTurn || unread != null;
    }

    /**
     * Buffers the remaining data. Waiting for the request budget is not the client's fault and has no timeout. Waiting
     * for gRPC to read the previous message has a timeout, because the usual cause is a client that does not read its
     * responses.
     */
    @SuppressWarnings("ReferenceEquality") // This compares buffer identity, not contents.
    private void block(ByteBuf rest) {
        if (unreadBacklog != null) {
            unreadBacklog.end();
        }
        unreadBacklog = awaitsTurn ? null : memory.begin(memory.buffers().budget());
        if (rest != backlog) {
            keep(rest);
        }
    }

    private boolean readPrefix(ByteBuf data) {
        if (!data.isReadable()) {
            return false;
        }
        begun = true;
        if (prefix == null) {
            prefix = Unpooled.buffer(PREFIX_BYTES, PREFIX_BYTES);
        }
        prefix.writeBytes(data, Math.min(data.readableBytes(), prefix.writableBytes()));
        if (prefix.isWritable()) {
            return false;
        }
        if (prefix.getUnsignedInt(1) > messageBytesMax) {
            ByteBuf tooLong = prefix;
            close();
            sink.accept(tooLong, false);
            return false;
        }
        messageBytes = PREFIX_BYTES + prefix.getInt(1);
        return true;
    }

    private boolean admit(ByteBuf data) {
        Status error = largeRequestError;
        if (error != null && !isSmall()) {
            close();
            fail.accept(error);
            return false;
        }
        if (isSmall() || admission.tryAdmit(this)) {
            begin(data);
            return true;
        }
        awaitsTurn = true;
        return false;
    }

    private boolean isSmall() {
        return messageBytes <= RequestAdmission.SMALL_BYTES;
    }

    private void keep(ByteBuf data) {
        backlog = backlog == null ? Unpooled.buffer(data.readableBytes()) : backlog.discardSomeReadBytes();
        backlog.writeBytes(data);
        long more = backlog.capacity() - backlogCharged;
        if (more == 0 || memory.buffers().tryAcquire(more)) {
            backlogCharged += more;
        } else {
            close();
            reject.run();
        }
    }

    /**
     * Starts collecting an admitted message.
     *
     * @param arrived the bytes that have arrived after the prefix
     */
    private void begin(ByteBuf arrived) {
        if (!isSmall()) {
            admittedBytes += messageBytes;
            if (transfer == null) {
                transfer = memory.begin(memory.requests().budget());
            }
        }
        message = new Message(messageBytes, isSmall());
        message.writeBytes(prefix, 0, PREFIX_BYTES);
        if (arrived.readableBytes() < message.writableBytes()) {
            // Widen the window by more than the message needs, because Netty sends a window update only if that would
            // at least double the remaining window.
            widened = messageBytes + RequestAdmission.WINDOW_BYTES;
            admission.widen(stream, widened);
        }
    }

    private void deliver(Message complete) {
        message = null;
        prefix = null;
        if (widened > 0) {
            admission.widen(stream, -widened);
            widened = 0;
        }
        if (transfer != null) {
            transfer.received();
        }
        unread = complete;
        sink.accept(complete, false);
        complete.readLater = !complete.release();
    }

    /**
     * Keeps the message that gRPC is about to parse charged to the request budget.
     *
     * @return a task that releases the charge, and that may run on any thread
     */
    Runnable retainCharge() {
        Message parsed = unread;
        if (parsed == null || !parsed.charged) {
            return () -> {};
        }
        parsed.charged = false;
        int bytes = parsed.maxCapacity();
        return () -> admission.later(() -> release(closed ? 0 : bytes));
    }

    private void release(long bytes) {
        admittedBytes -= bytes;
        admission.release(bytes);
        if (transfer != null) {
            // The requests that remain get a new time limit, because a pipelined stream may never be without one.
            transfer.end();
            transfer =
                    admittedBytes == 0 ? null : memory.begin(memory.requests().budget());
        }
        if (transfer != null && message == null) {
            transfer.received();
        }
    }

    private void dropBacklog() {
        if (backlog != null) {
            backlog = null;
            memory.buffers().release(backlogCharged);
            backlogCharged = 0;
        }
        if (unreadBacklog != null) {
            unreadBacklog.end();
            unreadBacklog = null;
        }
    }

    /** Releases all memory that the stream holds, and discards any further data. Idempotent. */
    void close() {
        closed = true;
        if (reset != null) {
            reset.cancel(false);
        }
        if (awaitsTurn) {
            admission.forget(this);
        }
        dropBacklog();
        if (message != null) {
            message.release();
            message = null;
        }
        if (admittedBytes > 0) {
            release(admittedBytes);
        }
    }

    /** A message buffer that detects when gRPC has parsed or discarded it. */
    private final class Message extends UnpooledHeapByteBuf {
        /** Whether the message releases its charge when gRPC has parsed it. */
        private boolean charged;

        /** Whether gRPC still held the message when {@link #deliver} returned. */
        private boolean readLater;

        Message(int bytes, boolean small) {
            super(UnpooledByteBufAllocator.DEFAULT, bytes, bytes);
            this.charged = !small && !oneMessage;
        }

        @Override
        protected void deallocate() {
            if (charged && !closed) {
                InboundStream.this.release(maxCapacity());
            }
            if (readLater && backlog != null) {
                admission.later(InboundStream.this::resume);
            }
            unread = null;
            super.deallocate();
        }
    }
}
