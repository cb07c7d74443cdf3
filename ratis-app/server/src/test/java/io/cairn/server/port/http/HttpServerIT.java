package io.cairn.server.port.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.server.budget.Budget;
import io.cairn.server.budget.ConnectionMemory;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.Spool;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.port.http.Exchange.Request;
import io.cairn.testkit.Await;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Plain sockets against the real server, which echoes each request. */
class HttpServerIT {
    private static final int BODY_MAX_BYTES = 1 << 20;
    private static final String TEXT = "text/plain";

    private final CountDownLatch gone = new CountDownLatch(1);
    private final PortBudgets budgets = TestBudgets.of(2 << 20, 16 << 20, 16 << 20);
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = new HttpServer(this::handle, budgets, BODY_MAX_BYTES);
        server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void stop() {
        server.close(Duration.ZERO);
    }

    private void handle(Exchange exchange) {
        Request request = exchange.request();
        String echo = request.method() + " " + request.path() + " " + request.parameters() + " "
                + (request.tooLarge() ? "too large" : new String(request.body(), StandardCharsets.UTF_8)) + "\n";
        byte[] body = echo.getBytes(StandardCharsets.UTF_8);
        switch (request.path()) {
            case "/stream" -> {
                try (Spool spool = exchange.spool()) {
                    spool.write(body);
                    exchange.stream(200, TEXT);
                    exchange.write(spool.open());
                    exchange.end();
                }
            }
            case "/never" -> exchange.whenDisconnected(gone::countDown);
            case "/broken" -> throw new IllegalStateException("as the test wants it");
            default -> exchange.send(200, TEXT, body);
        }
    }

    @Test
    void shouldRespondToPipelinedRequestsInOrder() throws Exception {
        StringBuilder requests = new StringBuilder();
        StringBuilder expected = new StringBuilder();
        for (int i = 0; i < 100; i++) {
            requests.append("POST /" + i + " HTTP/1.1\r\nContent-Length: 2\r\n\r\nhi");
            expected.append("POST /" + i + " {} hi\n");
        }
        requests.append("GET /end HTTP/1.1\r\nConnection: close\r\n\r\n");
        expected.append("GET /end {} \n");
        assertEquals(expected.toString(), bodies(talk(requests.toString())));
    }

    @Test
    void shouldCloseAConnectionThatPipelinesTooManyRequests() throws Exception {
        try (Socket socket = connect("GET /never HTTP/1.1\r\n\r\n" + "GET /x HTTP/1.1\r\n\r\n".repeat(200))) {
            assertEquals(-1, socket.getInputStream().read());
        }
        assertTrue(gone.await(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldDetectADisconnectImmediately() throws Exception {
        try (Socket socket = connect("GET /never HTTP/1.1\r\n\r\n")) {
            assertFalse(gone.await(100, TimeUnit.MILLISECONDS));
            assertTrue(socket.isConnected());
        }
        assertTrue(gone.await(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldNotUseChunkedEncodingForHttp10() throws Exception {
        String modern = talk("GET /stream?a=1&a=2 HTTP/1.1\r\nConnection: close\r\n\r\n");
        assertTrue(modern.endsWith("\r\n\r\n18\r\nGET /stream {a=[1, 2]} \n\r\n0\r\n\r\n"), modern);
        String old = talk("GET /stream HTTP/1.0\r\n\r\n");
        assertTrue(old.endsWith("\r\n\r\nGET /stream {} \n"), old);
        assertFalse(old.toLowerCase().contains("chunked"), old);
    }

    @Test
    void shouldHonourExpectContinue() throws Exception {
        String announced = "POST /x HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\nConnection: close\r\n\r\n";
        try (Socket socket = connect(announced)) {
            byte[] first = socket.getInputStream().readNBytes("HTTP/1.1 100 Continue\r\n".length());
            assertEquals("HTTP/1.1 100 Continue\r\n", new String(first, StandardCharsets.US_ASCII));
            socket.getOutputStream().write("ok".getBytes(StandardCharsets.US_ASCII));
            assertTrue(rest(socket).endsWith("POST /x {} ok\n"));
        }
    }

    @Test
    void shouldRejectMalformedRequests() throws Exception {
        String close = " HTTP/1.1\r\nConnection: close\r\n";
        assertStatus(200, talk("GET /" + close + "Token: " + "x".repeat(60 << 10) + "\r\n\r\n"));
        assertStatus(431, talk("GET /" + close + "Token: " + "x".repeat(70 << 10) + "\r\n\r\n"));
        assertStatus(414, talk("GET /" + "x".repeat(9 << 10) + close + "\r\n"));
        assertStatus(400, talk("GET /%zz" + close + "\r\n"));
        assertTrue(talk("GET /?log=h%zz" + close + "\r\n").contains("the URL is malformed"));
        assertStatus(400, talk("who is there?\r\n\r\n"));
        assertStatus(400, talk("POST /" + close + "Content-Length: -1\r\n\r\n"));
        assertEquals("", talk("GET /broken" + close + "\r\n"));
        assertStatus(200, talk("GET /" + close + "\r\n"));
    }

    @Test
    void shouldReadButNotKeepABodyThatIsTooLarge() throws Exception {
        int length = BODY_MAX_BYTES + 1;
        String head = "POST /x HTTP/1.1\r\nConnection: close\r\nContent-Length: ";
        assertTrue(talk(head + length + "\r\n\r\n" + "x".repeat(length)).endsWith("POST /x {} too large\n"));
    }

    /** Request bodies could fill the heap, and sending one requires no authentication. */
    @Test
    void shouldLetBodiesWaitWhileTheBudgetIsExhausted() throws Exception {
        int length = 100 << 10;
        String request =
                "POST /x HTTP/1.1\r\nConnection: close\r\nContent-Length: " + length + "\r\n\r\n" + "x".repeat(length);
        Budget requests = budgets.requests();
        requests.charge(requests.limit());
        try (Socket waiting = connect(request)) {
            Await.until("the body waits", () -> requests.shortages() > 0);
            assertStatus(200, talk("POST /short HTTP/1.1\r\nConnection: close\r\nContent-Length: 2\r\n\r\nhi"));
            assertEquals(0, waiting.getInputStream().available());

            requests.release(requests.limit());
            assertStatus(200, rest(waiting));
        }
        Await.until("all is returned", () -> budgets.all().stream().allMatch(budget -> budget.used() == 0));
    }

    @Test
    void shouldRejectMoreThanAHundredHeaders() throws Exception {
        String head = "GET / HTTP/1.1\r\nConnection: close\r\n";

        assertStatus(200, talk(head + "a: b\r\n".repeat(99) + "\r\n"));
        assertStatus(431, talk(head + "a: b\r\n".repeat(100) + "\r\n"));
    }

    @Test
    void shouldCloseTheOldestUnfinishedRequestsForNewConnections() throws Exception {
        List<Socket> unfinished = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                unfinished.add(connect("GET / HTTP/1.1\r\nToken: " + "x".repeat(30 << 10)));
            }

            assertEquals(-1, unfinished.get(0).getInputStream().read());
            assertStatus(200, talk("GET / HTTP/1.1\r\nConnection: close\r\n\r\n"));
            assertTrue(budgets.connections().used() <= budgets.connections().limit() + (16 << 10));
        } finally {
            for (Socket socket : unfinished) {
                socket.close();
            }
        }
    }

    @Test
    void shouldCloseIdleConnections() {
        EmbeddedChannel idle = new EmbeddedChannel();
        idle.freezeTime();
        budgets.admit(idle, false);
        idle.pipeline().addLast(new HttpConnection(exchange -> {}, ConnectionMemory.of(idle), 0));
        idle.advanceTimeBy(HttpConnection.REQUEST_SECONDS - 1, TimeUnit.SECONDS);
        idle.runScheduledPendingTasks();
        assertTrue(idle.isActive());
        idle.advanceTimeBy(2, TimeUnit.SECONDS);
        idle.runScheduledPendingTasks();
        assertFalse(idle.isActive());
    }

    private Socket connect(String text) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Returns everything the server sends until it closes the connection. */
    private String talk(String text) throws IOException {
        try (Socket socket = connect(text)) {
            return rest(socket);
        }
    }

    private static String rest(Socket socket) throws IOException {
        InputStream response = socket.getInputStream();
        return new String(response.readAllBytes(), StandardCharsets.UTF_8);
    }

    private static String bodies(String responses) {
        List<String> bodies = new ArrayList<>();
        for (String line : responses.split("\n")) {
            if (line.startsWith("POST") || line.contains("GET")) {
                bodies.add(line + "\n");
            }
        }
        return String.join("", bodies);
    }

    private static void assertStatus(int status, String response) {
        assertTrue(response.startsWith("HTTP/1.1 " + status + " "), () -> status + " expected: " + response);
    }
}
