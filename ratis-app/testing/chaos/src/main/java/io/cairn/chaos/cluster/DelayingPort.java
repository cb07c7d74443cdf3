package io.cairn.chaos.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * A TCP proxy that delays traffic in both directions, preserving order within each connection. One thread opens and
 * closes it.
 */
final class DelayingPort implements AutoCloseable {
    private static final int WAITING_MAX = 64;
    private static final int CHUNK_BYTES = 64 << 10;

    /** The maximum number of chunks in flight per direction. A faster sender blocks, as on any slow link. */
    private static final int CHUNKS_MAX = 256;

    private static final int CONNECT_MILLIS = 2_000;
    private static final int POLL_INTERVAL_MILLIS = 500;

    private final ServerSocket entry;
    private final InetSocketAddress source;
    private final InetSocketAddress target;
    private final long delayNanos;
    private final long jitterNanos;
    private final List<Socket> open = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    /** Bytes in flight and their delivery time. */
    private record Chunk(byte[] bytes, long due) {}

    /**
     * @param host the local address to listen on
     * @param source the local address to connect from
     * @param target the address to forward to
     * @param delay the one-way delay of a chunk of bytes
     * @param jitter the maximum deviation from that delay, up or down
     */
    DelayingPort(String host, String source, InetSocketAddress target, Duration delay, Duration jitter) {
        this.source = new InetSocketAddress(source, 0);
        this.target = target;
        this.delayNanos = delay.toNanos();
        this.jitterNanos = Math.max(1, jitter.toNanos());
        try {
            this.entry = new ServerSocket(0, WAITING_MAX, InetAddress.getByName(host));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        thread(this::accept);
    }

    int port() {
        return entry.getLocalPort();
    }

    private void accept() {
        while (!closed) {
            try {
                Socket inbound = entry.accept();
                track(inbound);
                thread(() -> proxy(inbound));
            } catch (IOException e) {
                return;
            }
        }
    }

    /** Tracks the socket so that it is closed with the others, even if this races with closing the proxy. */
    private void track(Socket socket) {
        open.add(socket);
        if (closed) {
            closeSocket(socket);
        }
    }

    private void proxy(Socket inbound) {
        try {
            Socket outbound = new Socket();
            track(outbound);
            outbound.bind(source);
            outbound.connect(target, CONNECT_MILLIS);
            outbound.setTcpNoDelay(true);
            inbound.setTcpNoDelay(true);
            thread(() -> forward(inbound, outbound));
            forward(outbound, inbound);
        } catch (IOException e) {
            closeSocket(inbound);
        }
    }

    private void forward(Socket from, Socket to) {
        BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(CHUNKS_MAX);
        thread(() -> deliver(queue, to));
        byte[] bytes = new byte[CHUNK_BYTES];
        long due = System.nanoTime();
        try {
            InputStream in = from.getInputStream();
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                long jitter = ThreadLocalRandom.current().nextLong(-jitterNanos, jitterNanos);
                due = Math.max(due, System.nanoTime() + delayNanos + jitter);
                queue.put(new Chunk(Arrays.copyOf(bytes, count), due));
            }
        } catch (IOException e) {
            closeSocket(from);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            closeSocket(to);
        }
    }

    /** Delivers chunks until the connection closes. While idle, it polls for whether the connection has closed. */
    private static void deliver(BlockingQueue<Chunk> queue, Socket to) {
        try {
            OutputStream out = to.getOutputStream();
            while (!to.isClosed()) {
                Chunk chunk = queue.poll(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
                if (chunk != null) {
                    TimeUnit.NANOSECONDS.sleep(chunk.due() - System.nanoTime());
                    out.write(chunk.bytes());
                }
            }
        } catch (IOException e) {
            closeSocket(to);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeSocket(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void thread(Runnable task) {
        Thread thread = new Thread(task, "slow port");
        thread.setDaemon(true);
        thread.start();
    }

    /** Closes all proxied connections. */
    @Override
    public void close() {
        closed = true;
        try {
            entry.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        open.forEach(DelayingPort::closeSocket);
    }
}
