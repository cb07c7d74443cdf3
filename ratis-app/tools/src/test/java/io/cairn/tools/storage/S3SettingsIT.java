package io.cairn.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the variables and files of the AWS CLI, which only a new process reads. */
class S3SettingsIT {
    private static final long WAIT_SECONDS = 120;

    @TempDir
    Path directory;

    private final HttpServer store = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final List<Boolean> hadChecksum = new CopyOnWriteArrayList<>();
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "AWS_EC2_METADATA_DISABLED", "true",
            "AWS_MAX_ATTEMPTS", "1",
            "AWS_REGION", "us-east-1",
            "AWS_ACCESS_KEY_ID", "key",
            "AWS_SECRET_ACCESS_KEY", "secret",
            "AWS_ENDPOINT_URL", "http://127.0.0.1:" + store.getAddress().getPort()));

    /** Uploads one object, and prints the result. */
    static final class Upload {
        private Upload() {}

        public static void main(String[] args) {
            try (S3Bucket bucket = S3Bucket.open(S3Address.parse("s3://my_bucket"))) {
                bucket.put("key", new byte[1]);
                System.out.print("uploaded");
            } catch (IOException e) {
                System.out.print(e.getMessage());
            }
        }
    }

    S3SettingsIT() throws IOException {
        store.createContext("/", exchange -> {
            hadChecksum.add(exchange.getRequestHeaders().entrySet().toString().contains("checksum"));
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        store.start();
    }

    @AfterEach
    void stop() throws IOException {
        store.stop(0);
        proxy.close();
    }

    @Test
    void shouldSendAChecksumUnlessItIsTurnedOff() throws Exception {
        assertEquals("uploaded", upload());
        environment.put("AWS_REQUEST_CHECKSUM_CALCULATION", "when_required");
        assertEquals("uploaded", upload());
        assertEquals(List.of(true, false), hadChecksum);
    }

    @Test
    void shouldReachAnHttpsEndpointThroughItsProxy() throws Exception {
        String endpoint = "127.0.0.1:" + store.getAddress().getPort();
        environment.put("AWS_ENDPOINT_URL", "https://" + endpoint);
        environment.put("HTTPS_PROXY", "http://127.0.0.1:" + proxy.getLocalPort());
        CompletableFuture<String> request = CompletableFuture.supplyAsync(this::firstProxyRequest);
        upload();
        proxy.close();
        assertEquals("CONNECT " + endpoint + " HTTP/1.1", request.get(WAIT_SECONDS, TimeUnit.SECONDS));
    }

    @Test
    void shouldBypassTheProxyForAnExemptDomain() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 store.internal\n");
        environment.put("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
        environment.put(
                "AWS_ENDPOINT_URL",
                "http://store.internal:" + store.getAddress().getPort());
        environment.put("HTTP_PROXY", "http://127.0.0.1:" + proxy.getLocalPort());
        environment.put("NO_PROXY", "localhost,.internal");
        proxy.close();
        assertEquals("uploaded", upload());
    }

    @Test
    void shouldAdviseALoginForASingleSignOnProfile() throws Exception {
        environment.remove("AWS_ACCESS_KEY_ID");
        Files.writeString(directory.resolve("config"), "[default]\nsso_start_url = http://127.0.0.1:1\n");
        String output = upload();
        assertTrue(output.contains("run `aws sso login`"), output);
    }

    private String firstProxyRequest() {
        try (ServerSocket once = proxy;
                Socket client = once.accept()) {
            return new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private String upload() throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + directory,
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Upload.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        builder.environment().put("AWS_CONFIG_FILE", directory.resolve("config").toString());
        Process process = builder.start();
        try {
            assertTrue(process.waitFor(WAIT_SECONDS, TimeUnit.SECONDS), "still runs");
            return Files.readString(output).lines().reduce("", (earlier, last) -> last);
        } finally {
            process.destroyForcibly();
        }
    }
}
