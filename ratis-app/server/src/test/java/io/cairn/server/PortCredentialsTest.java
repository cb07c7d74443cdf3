package io.cairn.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.metrics.MetricName;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TestCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortCredentialsTest {
    /** A certificate is backdated to tolerate clock skew, so one with a second left is near the end of its life. */
    @ParameterizedTest
    @CsvSource({"P30D, 0", "PT1S, 1"})
    void shouldExportWhetherACertificateIsDue(Duration validity, int due, @TempDir Path directory) throws IOException {
        TestCertificates certificates = new TestCertificates(directory);
        certificates.renew(validity);
        LiveCredentials client = LiveCredentials.forClients(certificates.withoutClientCertificates());
        MetricRegistry registry = new MetricRegistry();

        try (PortCredentials ports = new PortCredentials(client, null, null)) {
            ports.register(registry);
            String name = MetricName.of("cairn_certificate_due", "port", "client");
            assertEquals(due, registry.getGauges().get(name).getValue());
        }
    }
}
