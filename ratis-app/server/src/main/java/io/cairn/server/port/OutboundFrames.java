package io.cairn.server.port;

import io.cairn.server.budget.ConnectionMemory;
import io.cairn.server.budget.Spool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Charges the messages of one connection until they are written to its socket.
 *
 * <p>gRPC copies a whole message to direct memory before it sends the first byte. It therefore gets only a placeholder
 * for a spooled message, and this handler swaps that for a {@link SpooledMessage} on its way to the HTTP/2 encoder. The
 * placeholder keeps the message's position among the headers, other messages and trailers of its stream.
 *
 * <p>The handler's methods run on the event loop; the others are thread-safe.
 */
final class OutboundFrames extends ChannelOutboundHandlerAdapter {
    /**
     * The size of the largest message that is passed to gRPC directly. Up to this size, copying a message costs less
     * than spooling it.
     */
    private static final int DIRECT_BYTES_MAX = 64 << 10;

    /** The heap size of the commands, promises and queue entries of a queued frame. */
    private static final int FRAME_OVERHEAD_BYTES = 256;

    /**
     * The size of a placeholder. A placeholder is a zero byte, with which no protobuf message begins, followed by a
     * sequence number.
     */
    private static final int PLACEHOLDER_BYTES = 1 + Long.BYTES;

    /**
     * The number of unwritten messages at which a connection's streams pause while memory is short. The limit is high
     * enough that one or two large range responses do not pause the other streams.
     */
    private static final int SCARCE_MESSAGES = 4;

    private static final int SCARCE_SMALL_MESSAGES = 128;

    /** The index of this handler's user-defined writability flag. Netty's traffic shapers use 1 to 3. */
    private static final int WRITABILITY_INDEX = 4;

    /** How soon a paused stream notices that other connections have freed memory. */
    private static final long RESUME_POLL_SECONDS = 1;

    private record Pending(int streamId, Spool.Reader message, Runnable written) {}

    private final Http2ConnectionHandler http2;
    private final Channel channel;
    private final ConnectionMemory memory;
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
    private final Map<Integer, List<ConnectionMemory.Transfer>> transfers = new HashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicInteger unwritten = new AtomicInteger();
    private final Set<Runnable> paused = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean resumeScheduled = new AtomicBoolean();
    private int bytesLeftInTurn;

    OutboundFrames(Http2ConnectionHandler http2, Channel channel, ConnectionMemory memory) {
        this.http2 = http2;
        this.channel = channel;
        this.memory = memory;
        this.bytesLeftInTurn = memory.turns().turnBytes();
        channel.closeFuture().addListener(closed -> dropPending());
    }

    /** Charges a message that is about to be passed to gRPC. If it returns false, the message must be spooled. */
    boolean tryCharge(int messageBytes) {
        long bytes = (long) InboundStream.PREFIX_BYTES + messageBytes + FRAME_OVERHEAD_BYTES;
        if (messageBytes <= RequestAdmission.SMALL_BYTES) {
            memory.charge(memory.responses(), bytes);
        } else if (messageBytes > DIRECT_BYTES_MAX || !memory.responses().tryAcquire(bytes)) {
            return false;
        }
        unwritten.incrementAndGet();
        return true;
    }

    /**
     * Takes ownership of a spooled message, and returns what to pass to gRPC in its place.
     *
     * @param written a callback that runs on the event loop when the message has been written, or its stream has closed
     */
    byte[] placeholder(int streamId, Spool.Reader message, Runnable written) {
        long number = numbers.incrementAndGet();
        tryCharge(PLACEHOLDER_BYTES);
        pending.put(number, new Pending(streamId, message, written));
        if (!channel.isOpen()) {
            dropPending();
        }
        return ByteBuffer.allocate(PLACEHOLDER_BYTES).putLong(1, number).array();
    }

    /**
     * Returns whether a stream should send more. While memory is short, a connection may have only a few messages in
     * flight.
     *
     * @param small whether the stream has only small messages, which must not wait for the large ones of other streams
     * @param resume a callback that runs on the event loop some time after this method has returned false
     */
    boolean accepts(boolean small, Runnable resume) {
        int limit = small ? SCARCE_SMALL_MESSAGES : SCARCE_MESSAGES;
        if (unwritten.get() < limit || memory.responses().budget().hasAvailable(DIRECT_BYTES_MAX)) {
            return true;
        }
        paused.add(resume);
        if (resumeScheduled.compareAndSet(false, true)) {
            channel.eventLoop().schedule(this::resumeAfterPoll, RESUME_POLL_SECONDS, TimeUnit.SECONDS);
        }
        return unwritten.get() < limit;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object command, ChannelPromise promise) {
        if (!(command instanceof ByteBufHolder holder)) {
            ctx.write(command, promise);
            return;
        }
        ByteBuf frame = holder.content();
        long charged = (long) frame.readableBytes() + FRAME_OVERHEAD_BYTES;
        promise.addListener(done -> written(charged));
        if (isPlaceholder(frame)) {
            Pending spooled = pending.remove(frame.getLong(frame.writerIndex() - Long.BYTES));
            holder.release();
            send(spooled, promise);
        } else {
            ConnectionMemory.Transfer transfer = memory.begin(memory.responses().budget());
            ctx.write(command, promise.addListener(done -> transfer.end()));
        }
    }

    private static boolean isPlaceholder(ByteBuf frame) {
        return frame.readableBytes() == InboundStream.PREFIX_BYTES + PLACEHOLDER_BYTES
                && frame.getByte(frame.readerIndex() + InboundStream.PREFIX_BYTES) == 0;
    }

    private void send(@Nullable Pending spooled, ChannelPromise promise) {
        if (spooled == null) {
            promise.tryFailure(new ClosedChannelException());
            return;
        }
        promise.addListener(done -> {
            spooled.message().close();
            spooled.written().run();
        });
        Http2Stream stream = http2.connection().stream(spooled.streamId());
        if (stream == null) {
            promise.tryFailure(new ClosedChannelException());
        } else {
            IntConsumer progress =
                    time(stream.id(), memory.begin(spooled.message().spool()), promise);
            SpooledMessage data = new SpooledMessage(
                    http2.encoder().frameWriter(), stream.id(), spooled.message(), memory, progress, promise);
            http2.encoder().flowController().addFlowControlled(stream, data);
        }
    }

    /**
     * Starts the stall timeout of a message. A message does not count as stalled while its client reads an earlier one
     * of the same stream.
     */
    private IntConsumer time(int streamId, ConnectionMemory.Transfer transfer, ChannelPromise written) {
        if (transfers.isEmpty()) {
            memory.turns().join();
        }
        List<ConnectionMemory.Transfer> ofStream = transfers.computeIfAbsent(streamId, id -> new ArrayList<>(1));

        ofStream.add(transfer);
        written.addListener(done -> {
            transfer.end();
            ofStream.remove(transfer);
            if (ofStream.isEmpty()) {
                transfers.remove(streamId);
            }
            if (transfers.isEmpty()) {
                memory.turns().leave();
            }
        });
        return bytes -> {
            ofStream.forEach(each -> each.moved(bytes));
            endTurnAfter(bytes);
        };
    }

    /**
     * Lets other connections write once this connection has used up its turn. Netty writes for as long as a
     * socket takes data, which for a fast reader is megabytes. This connection resumes in a scheduled task, because
     * such a task runs only after the event loop has read its sockets again.
     */
    private void endTurnAfter(int bytes) {
        boolean hadTurn = bytesLeftInTurn > 0;
        bytesLeftInTurn -= bytes;
        if (hadTurn && bytesLeftInTurn <= 0) {
            setWritable(false);
            channel.eventLoop().schedule(this::beginTurn, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void beginTurn() {
        bytesLeftInTurn = memory.turns().turnBytes();
        setWritable(true);
    }

    private void setWritable(boolean writable) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer != null) {
            buffer.setUserDefinedWritability(WRITABILITY_INDEX, writable);
        }
    }

    private void written(long charged) {
        memory.responses().release(charged);
        if (unwritten.decrementAndGet() == SCARCE_MESSAGES - 1 && !paused.isEmpty()) {
            channel.eventLoop().execute(this::resume);
        }
    }

    private void resumeAfterPoll() {
        resumeScheduled.set(false);
        resume();
    }

    private void resume() {
        for (Runnable stream : Set.copyOf(paused)) {
            paused.remove(stream);
            stream.run();
        }
    }

    private void dropPending() {
        for (Long number : List.copyOf(pending.keySet())) {
            Pending dropped = pending.remove(number);
            if (dropped != null) {
                dropped.message().close();
            }
        }
    }
}
