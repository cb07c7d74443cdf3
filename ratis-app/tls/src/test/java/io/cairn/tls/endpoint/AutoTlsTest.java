package io.cairn.tls.endpoint;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cairn.tls.endpoint.TlsFiles.AllowedCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AutoTlsTest {
    private static final List<String> HOSTS = List.of("127.0.0.1", "n1.example");

    @TempDir
    private Path directory;

    private TlsFiles files;
    private byte[] first;

    @BeforeEach
    void provide() throws IOException {
        files = new TlsFiles(
                directory.resolve("auto-tls/port.pem"),
                directory.resolve("auto-tls/port.key"),
                null,
                null,
                false,
                AllowedCertificates.ANY,
                true);
        first = certificateFor(HOSTS);
    }

    private byte[] certificateFor(List<String> hosts) throws IOException {
        AutoTls.provide(files, hosts);
        assertDoesNotThrow(() -> Credentials.of(TlsContents.of(files), AllowedCertificates.ANY, null));
        return Files.readAllBytes(files.certificate());
    }

    @Test
    void shouldKeepAValidCertificate() throws IOException {
        assertArrayEquals(first, certificateFor(HOSTS));
    }

    @Test
    void shouldReplaceFilesLeftEmptyByAPowerLoss() throws IOException {
        Files.write(files.key(), new byte[0]);
        assertFalse(Arrays.equals(first, certificateFor(HOSTS)));
    }

    @Test
    void shouldRegenerateTheCertificateForANewHost() throws IOException {
        assertFalse(Arrays.equals(first, certificateFor(List.of("127.0.0.1", "n2.example"))));
    }
}
