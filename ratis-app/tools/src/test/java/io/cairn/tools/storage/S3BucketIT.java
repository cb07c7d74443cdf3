package io.cairn.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;

/** Tests how the responses of an object store are interpreted. */
class S3BucketIT {
    private record Answer(int status, String body, int announcedLength) {}

    /** The responses to return, in order. The last one is repeated. */
    private final Deque<Answer> responses = new ConcurrentLinkedDeque<>();

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    private final S3Bucket bucket = new S3Bucket(
            S3Address.parse("s3://bucket"),
            S3Client.builder()
                    .endpointOverride(
                            URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
                    .forcePathStyle(true)
                    .region(Region.US_EAST_1)
                    .credentialsProvider(AnonymousCredentialsProvider.create())
                    .httpClientBuilder(UrlConnectionHttpClient.builder())
                    .overrideConfiguration(configuration ->
                            configuration.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                    .backoffStrategy(BackoffStrategy.retryImmediately())
                                    .throttlingBackoffStrategy(BackoffStrategy.retryImmediately())
                                    .build()))
                    .build(),
            true);

    S3BucketIT() throws IOException {
        server.createContext("/", exchange -> {
            Answer response = responses.size() > 1 ? responses.remove() : responses.element();
            exchange.sendResponseHeaders(response.status(), response.announcedLength());
            exchange.getResponseBody().write(response.body().getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
            exchange.getResponseBody().close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        bucket.close();
        server.stop(0);
    }

    private Optional<String> read() throws IOException {
        return bucket.read("key", 0, in -> new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }

    private void answerWithError(int status, String code) {
        String body = "<Error><Code>" + code + "</Code></Error>";
        responses.clear();
        responses.add(new Answer(status, body, body.length()));
    }

    private void assertRefusal(int status, String code, boolean passing, String advice) {
        answerWithError(status, code);
        IOException failure = assertThrows(IOException.class, this::read);
        assertEquals(passing, failure instanceof TransientStorageException, code);
        assertTrue(String.valueOf(failure.getMessage()).contains(advice), failure.toString());
    }

    @Test
    void shouldNameTheCauseOfARejection() throws IOException {
        assertRefusal(404, "NoSuchBucket", false, "there is no bucket bucket at http://127.0.0.1:");
        assertRefusal(403, "RequestTimeTooSkewed", false, "check the clocks");
        assertRefusal(403, "AccessDenied", false, "may read objects");
        assertRefusal(403, "SignatureDoesNotMatch", false, "check AWS_ACCESS_KEY_ID");
        assertRefusal(403, "InvalidObjectState", false, "archived");
        assertRefusal(400, "AuthorizationHeaderMalformed", false, "set AWS_REGION");
        assertRefusal(503, "SlowDown", true, "HTTP 503 SlowDown");
        answerWithError(404, "NoSuchKey");
        assertEquals(Optional.empty(), read());
    }

    @Test
    void shouldDeleteAMissingObjectButNotFromAMissingBucket() throws IOException {
        answerWithError(404, "NoSuchKey");
        bucket.delete("key");
        answerWithError(404, "NoSuchBucket");
        assertThrows(IOException.class, () -> bucket.delete("key"));
    }

    @Test
    void shouldDistinguishAnArchivedObject() {
        answerWithError(403, "InvalidObjectState");
        assertThrows(ArchivedObjectException.class, this::read);
    }

    @Test
    void shouldNotTakeABrokenDownloadForTheObject() throws IOException {
        responses.add(new Answer(200, "ha", 5));
        assertThrows(TransientStorageException.class, this::read);

        responses.add(new Answer(200, "whole", 5));
        assertEquals(Optional.of("whole"), read());
    }

    @Test
    void shouldNotBlameTheStoreForAFullDisk() {
        responses.add(new Answer(200, "whole", 5));
        IOException full = new IOException("No space left on device");
        assertSame(
                full,
                assertThrows(
                        IOException.class,
                        () -> bucket.read("key", 0, in -> {
                            throw full;
                        })));
    }
}
