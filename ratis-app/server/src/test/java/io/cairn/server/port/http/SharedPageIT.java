package io.cairn.server.port.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.server.budget.TestBudgets;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SharedPageIT {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLong nanos = new AtomicLong(-5);
    /** How many times the page has read the clock: once per request. */
    private final AtomicInteger polls = new AtomicInteger();

    private final BlockingQueue<CompletableFuture<String>> requested = new LinkedBlockingQueue<>();
    private final HttpClient client = HttpClient.newHttpClient();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        SharedPage page = new SharedPage(this::build, () -> {
            polls.incrementAndGet();
            return nanos.get();
        });
        server = new HttpServer(page, TestBudgets.ample(), 0);
        server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void stop() {
        server.close(Duration.ZERO);
    }

    private CompletableFuture<String> build() {
        CompletableFuture<String> response = new CompletableFuture<>();
        requested.add(response);
        return response;
    }

    private CompletableFuture<HttpResponse<String>> fetch() {
        return client.sendAsync(request().GET().build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request() {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + "/"))
                .timeout(Duration.ofSeconds(60));
    }

    private CompletableFuture<String> nextRequested() throws InterruptedException {
        CompletableFuture<String> next = requested.poll(60, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no build was started");
        }
        return next;
    }

    @Test
    void shouldBuildOnceForAHundredRequests() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> pages = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            pages.add(fetch());
        }
        nextRequested().complete("{}");
        for (CompletableFuture<HttpResponse<String>> page : pages) {
            HttpResponse<String> response = page.get(60, TimeUnit.SECONDS);
            assertEquals(200, response.statusCode());
            assertEquals("{}", response.body());
            assertEquals(
                    "no-store", response.headers().firstValue("Cache-Control").orElseThrow());
        }
        assertEquals(0, requested.size());
    }

    @Test
    void shouldRebuildAfterASecondButNotDuringABuild() throws Exception {
        CompletableFuture<HttpResponse<String>> first = fetch();
        CompletableFuture<String> slow = nextRequested();
        nanos.addAndGet(SECOND);
        int before = polls.get();
        CompletableFuture<HttpResponse<String>> second = fetch();
        Await.until("the second has come", () -> polls.get() > before);
        slow.complete("1");
        assertEquals("1", first.get(60, TimeUnit.SECONDS).body());
        assertEquals("1", second.get(60, TimeUnit.SECONDS).body());
        assertEquals(0, requested.size());
        CompletableFuture<HttpResponse<String>> third = fetch();
        nextRequested().complete("2");
        assertEquals("2", third.get(60, TimeUnit.SECONDS).body());
    }

    @Test
    void shouldReturn503OnFailureAndRetryLater() throws Exception {
        CompletableFuture<HttpResponse<String>> first = fetch();
        nextRequested().completeExceptionally(new IllegalStateException("as the test wants it"));
        assertEquals(503, first.get(60, TimeUnit.SECONDS).statusCode());
        assertEquals(503, fetch().get(60, TimeUnit.SECONDS).statusCode());
        nanos.addAndGet(SECOND);
        CompletableFuture<HttpResponse<String>> later = fetch();
        nextRequested().complete("2");
        assertEquals("2", later.get(60, TimeUnit.SECONDS).body());
    }

    @Test
    void shouldTimeOutWhenTheSourceHangs() throws Exception {
        assertEquals(503, fetch().get(60, TimeUnit.SECONDS).statusCode());
    }

    @Test
    void shouldRejectPost() throws Exception {
        HttpResponse<String> post =
                client.send(request().POST(BodyPublishers.ofString("{}")).build(), BodyHandlers.ofString());
        assertEquals(405, post.statusCode());
        assertEquals(0, requested.size());
    }
}
