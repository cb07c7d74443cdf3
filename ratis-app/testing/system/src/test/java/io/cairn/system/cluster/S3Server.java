package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.Ports;
import io.cairn.testkit.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A real S3 server with the bucket {@code backups}. The tests manipulate its objects with rclone, independently of Cairn's S3 client. */
final class S3Server implements AutoCloseable {
    /** The system property that names the directory of {@code weed} and {@code rclone}. */
    static final String BIN = "cairn.s3.bin";

    private final ChildProcess process = new ChildProcess("the S3 server");
    private final int port = Ports.free();
    private final Path directory;
    private String url = "";

    S3Server(Path directory) {
        this.directory = directory;
    }

    void startSeaweedFs() throws IOException {
        Path users = Files.writeString(directory.resolve("s3.json"), """
                {"identities": [{"name": "cairn", "credentials": [{"accessKey": "cairn", "secretKey": "secret"}],
                  "actions": ["Admin", "Read", "Write", "List", "Tagging"]}]}
                """);
        List<String> command = new ArrayList<>(List.of(
                binary("weed"),
                "server",
                "-dir=" + Files.createDirectories(data()),
                "-ip=127.0.0.1",
                "-volume.max=8",
                "-filer",
                "-s3",
                "-s3.port=" + port,
                "-s3.port.iceberg=0",
                "-s3.config=" + users));
        Stream.of(
                        "master.port",
                        "master.port.grpc",
                        "volume.port",
                        "volume.port.grpc",
                        "filer.port",
                        "filer.port.grpc",
                        "s3.port.grpc")
                .forEach(flag -> command.add("-" + flag + "=" + Ports.free()));
        start("http", command);
    }

    /** Starts rclone with TLS. The files {@code s3.pem} and {@code s3.key} are in the given directory. */
    void startRclone(Path certificates) throws IOException {
        start(
                "https",
                List.of(
                        binary("rclone"),
                        "serve",
                        "s3",
                        Files.createDirectories(data()).toString(),
                        "--config=/dev/null",
                        "--addr=127.0.0.1:" + port,
                        "--auth-key=cairn,secret",
                        "--cert=" + certificates.resolve("s3.pem"),
                        "--key=" + certificates.resolve("s3.key")));
    }

    private void start(String scheme, List<String> command) {
        url = scheme + "://127.0.0.1:" + port;
        process.start(new ProcessBuilder(command).directory(directory.toFile()), directory.resolve("s3.log"));
        Await.passes(() -> {
            rclone("mkdir :s3:backups");
            write("probe", new byte[] {1}, Instant.now());
        });
    }

    private static String binary(String name) {
        return Path.of(System.getProperty(BIN), name).toString();
    }

    /** Returns a shell that has the address and the credentials of this server. */
    OperatorShell configure(OperatorShell shell) {
        return shell.with("AWS_ENDPOINT_URL", url)
                .with("AWS_ACCESS_KEY_ID", "cairn")
                .with("AWS_SECRET_ACCESS_KEY", "secret")
                .with("AWS_EC2_METADATA_DISABLED", "true")
                .with("AWS_PROFILE", "")
                .with("AWS_CA_BUNDLE", "");
    }

    String url() {
        return url;
    }

    ChildProcess process() {
        return process;
    }

    /** Returns the directory in which the server stores its data. */
    Path data() {
        return directory.resolve("s3");
    }

    /** Returns the keys below a prefix, without the prefix. */
    List<String> list(String prefix) {
        return rclone("lsf -R --files-only :s3:backups/" + prefix).lines().toList();
    }

    byte[] read(String key) throws IOException {
        Path file = directory.resolve("object");
        rclone("copyto --ignore-times :s3:backups/" + key + " " + file);
        return Files.readAllBytes(file);
    }

    void write(String key, byte[] content, Instant modified) throws IOException {
        Path file =
                Files.setLastModifiedTime(Files.write(directory.resolve("object"), content), FileTime.from(modified));
        rclone("copyto --ignore-times " + file + " :s3:backups/" + key);
    }

    /** Changes the content of an object, but not its size. */
    void corrupt(String key) throws IOException {
        byte[] content = read(key);
        content[content.length / 2]++;
        write(key, content, Instant.now());
    }

    void move(String fromPrefix, String toPrefix) {
        rclone("move :s3:backups/" + fromPrefix + " :s3:backups/" + toPrefix);
    }

    private String rclone(String arguments) {
        Shell.Result result = Shell.tryRun("env -u AWS_CA_BUNDLE " + binary("rclone")
                + " -q --config=/dev/null --s3-provider=Other --s3-access-key-id=cairn --s3-secret-access-key=secret"
                + " --no-check-certificate --low-level-retries=2 --s3-endpoint=" + url + " " + arguments);
        assertThat(result.succeeded()).as(result::output).isTrue();
        return result.output();
    }

    @Override
    public void close() {
        process.close();
    }
}
