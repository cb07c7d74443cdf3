package io.cairn.consensus.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.timeout.IdleStateEvent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameCodecTest {
    private final EmbeddedChannel sender = new EmbeddedChannel(new FrameCodec());
    private final EmbeddedChannel receiver = new EmbeddedChannel(new FrameCodec());

    @Test
    void shouldDecodeByteByByteAndHideKeepAlives() {
        sender.pipeline().fireUserEventTriggered(IdleStateEvent.WRITER_IDLE_STATE_EVENT);
        FrameWriter.send(sender, new Frame(2, -7, new byte[] {1, 2, 3}));
        assertEquals(3, sender.outboundMessages().size(), "preface, keep-alive and frame");
        for (ByteBuf sent = sender.readOutbound(); sent != null; sent = sender.readOutbound()) {
            while (sent.isReadable()) {
                receiver.writeInbound(sent.readBytes(1));
            }
            sent.release();
        }
        Frame frame = receiver.readInbound();
        assertEquals(List.of(2, -7), List.of(frame.type(), frame.id()));
        assertArrayEquals(new byte[] {1, 2, 3}, frame.body());
    }

    @Test
    void shouldRejectAnotherProtocol() {
        assertThrows(
                CorruptedFrameException.class,
                () -> receiver.writeInbound(Unpooled.copiedBuffer("GET / HTTP/1.1", StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(ints = {TransportLimits.MESSAGE_BYTES_MAX + 1, -1})
    void shouldRejectALargeMessageByItsHeader(int length) {
        ByteBuf header =
                Unpooled.buffer().writeLong(FrameCodec.PREFACE).writeInt(length).writeZero(5);
        assertThrows(CorruptedFrameException.class, () -> receiver.writeInbound(header));
    }

    /** A closed connection has no handlers, so Netty would log a stack trace for each write. */
    @Test
    void shouldNotReportTheWritesThatFailOnAClosedConnection() {
        sender.close();
        FrameWriter.send(sender, new Frame(2, 1, new byte[0]));
        assertDoesNotThrow(sender::checkException);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, FrameWriter.SLICE_BYTES})
    void shouldSendALargeFrameInSlices(int beyondOneSlice) {
        byte[] body = new byte[FrameWriter.SLICE_BYTES - FrameCodec.HEADER_BYTES + beyondOneSlice];
        new Random(0).nextBytes(body);
        FrameWriter.send(sender, new Frame(2, 1, body));
        for (ByteBuf sent = sender.readOutbound(); sent != null; sent = sender.readOutbound()) {
            assertTrue(sent.readableBytes() <= FrameWriter.SLICE_BYTES);
            receiver.writeInbound(sent);
        }
        assertArrayEquals(body, receiver.<Frame>readInbound().body());
    }

    @Test
    void shouldReportAPayloadThatCannotBeWritten() {
        FrameWriter.send(sender, 2, 1, new Payload(1, out -> out.write(new byte[2])));
        assertThrows(IllegalStateException.class, sender::checkException);
    }
}
