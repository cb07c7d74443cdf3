package io.cairn.server.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PingAcksTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new PingAcks());
    private final ChannelHandlerContext codec = channel.pipeline()
            .addLast("codec", new ChannelOutboundHandlerAdapter())
            .context("codec");
    private final DefaultHttp2FrameWriter frames = new DefaultHttp2FrameWriter();

    @BeforeEach
    void acknowledgeAPing() {
        channel.freezeTime();
        frames.writePing(codec, true, 7, codec.newPromise());
        codec.flush();
        assertEquals(0, channel.outboundMessages().size());
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void shouldSendItWithTheNextFrame() {
        frames.writeWindowUpdate(codec, 0, 1, codec.newPromise());
        codec.flush();
        assertEquals(2, channel.outboundMessages().size());
    }

    @Test
    void shouldSendItAloneAfterTheDelay() {
        channel.advanceTimeBy(PingAcks.DELAY_MILLIS, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        assertEquals(1, channel.outboundMessages().size());
    }
}
