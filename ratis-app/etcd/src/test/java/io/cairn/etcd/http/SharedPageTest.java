package io.cairn.etcd.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.etcd.budget.TestBudgets;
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

class SharedPageTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLong nanos = new AtomicLong(-5);
    /** How many times the page has read the clock: once per request. */
    private final AtomicInteger polls = new AtomicInteger();

    private final BlockingQueue<CompletableFuture<String>> asked = new LinkedBlockingQueue<>();
    private final HttpClient client = HttpClient.newHttpClient();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        SharedPage page = new SharedPage(this::ask, () -> {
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

    private CompletableFuture<String> ask() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        asked.add(answer);
        return answer;
    }

    private CompletableFuture<HttpResponse<String>> look() {
        return client.sendAsync(request().GET().build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request() {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + "/"))
                .timeout(Duration.ofSeconds(60));
    }

    private CompletableFuture<String> nextAsked() throws InterruptedException {
        CompletableFuture<String> next = asked.poll(60, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("nobody asked");
        }
        return next;
    }

    @Test
    void shouldAskOnceForAHundredPages() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> pages = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            pages.add(look());
        }
        nextAsked().complete("{}");
        for (CompletableFuture<HttpResponse<String>> page : pages) {
            HttpResponse<String> answer = page.get(60, TimeUnit.SECONDS);
            assertEquals(200, answer.statusCode());
            assertEquals("{}", answer.body());
            assertEquals(
                    "no-store", answer.headers().firstValue("Cache-Control").orElseThrow());
        }
        assertEquals(0, asked.size());
    }

    @Test
    void shouldAskAnewAfterASecondButNotWhileItWaits() throws Exception {
        CompletableFuture<HttpResponse<String>> first = look();
        CompletableFuture<String> slow = nextAsked();
        nanos.addAndGet(SECOND);
        int before = polls.get();
        CompletableFuture<HttpResponse<String>> second = look();
        Await.until("the second has come", () -> polls.get() > before);
        slow.complete("1");
        assertEquals("1", first.get(60, TimeUnit.SECONDS).body());
        assertEquals("1", second.get(60, TimeUnit.SECONDS).body());
        assertEquals(0, asked.size());
        CompletableFuture<HttpResponse<String>> third = look();
        nextAsked().complete("2");
        assertEquals("2", third.get(60, TimeUnit.SECONDS).body());
    }

    @Test
    void shouldSayWhenItCannotTellAndTryAgainLater() throws Exception {
        CompletableFuture<HttpResponse<String>> first = look();
        nextAsked().completeExceptionally(new IllegalStateException("as the test wants it"));
        assertEquals(503, first.get(60, TimeUnit.SECONDS).statusCode());
        assertEquals(503, look().get(60, TimeUnit.SECONDS).statusCode());
        nanos.addAndGet(SECOND);
        CompletableFuture<HttpResponse<String>> later = look();
        nextAsked().complete("2");
        assertEquals("2", later.get(60, TimeUnit.SECONDS).body());
    }

    @Test
    void shouldNotWaitForEverForItsSource() throws Exception {
        assertEquals(503, look().get(60, TimeUnit.SECONDS).statusCode());
    }

    @Test
    void shouldOnlyBeRead() throws Exception {
        HttpResponse<String> post =
                client.send(request().POST(BodyPublishers.ofString("{}")).build(), BodyHandlers.ofString());
        assertEquals(405, post.statusCode());
        assertEquals(0, asked.size());
    }
}
