package io.cairn.server.port.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.server.budget.TestBudgets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a browser receives before it runs any script. scripts/dev/test/page.sh uses a real browser. */
class BrowserFileIT {
    /** Matches a link, image, script or module reference to this peer. */
    private static final Pattern NAMED = Pattern.compile("(?:href|src)=\"([\\w.]+)\"|from ?\"\\.\\.?/([\\w./-]+)\"");

    private static final Set<String> OTHER_PAGES = Set.of("status", "metrics");

    private final Map<String, HttpHandler> files = BrowserFile.all();
    private final HttpClient client = HttpClient.newHttpClient();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = new HttpServer(
                exchange -> files.get(exchange.request().path()).handle(exchange), TestBudgets.ample(), 0);
        server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void stop() {
        server.close(Duration.ZERO);
    }

    private HttpResponse<String> get(String path, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + path))
                .timeout(Duration.ofSeconds(60));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Test
    void shouldServeEveryFileThatThePageNamesAndNoOther() throws Exception {
        Set<String> served = new TreeSet<>();
        Deque<String> left = new ArrayDeque<>(List.of(""));
        while (!left.isEmpty()) {
            String name = left.poll();
            if (served.add("/" + name)) {
                assertTrue(files.containsKey("/" + name), name);
                Matcher named = NAMED.matcher(get("/" + name).body());
                while (named.find()) {
                    left.add(named.group(1) == null ? named.group(2) : named.group(1));
                }
                left.removeAll(OTHER_PAGES);
            }
        }
        assertEquals(new TreeSet<>(files.keySet()), served);
    }

    @Test
    void shouldLetTheBrowserLoadFromThisPeerOnly() throws Exception {
        HttpResponse<String> page = get("/");
        assertEquals("text/html; charset=utf-8", header(page, "Content-Type"));
        String policy = header(page, "Content-Security-Policy");
        assertTrue(policy.startsWith("default-src 'none'; script-src 'self'; "), policy);
        assertFalse(policy.contains("unsafe"), policy);
        assertEquals("nosniff", header(page, "X-Content-Type-Options"));
        for (String path : files.keySet()) {
            assertFalse(
                    get(path).body().replace("http://www.w3.org/2000/svg", "").contains("://"), path);
        }
    }

    @Test
    void shouldResendAFileOnlyIfItsEtagDiffers() throws Exception {
        HttpResponse<String> first = get("/page.js");
        assertEquals("no-cache", header(first, "Cache-Control"));
        HttpResponse<String> same = get("/page.js", "If-None-Match", header(first, "ETag"));
        assertEquals(304, same.statusCode());
        assertEquals("", same.body());
        assertEquals(
                200, get("/page.css", "If-None-Match", header(first, "ETag")).statusCode());
    }
}
