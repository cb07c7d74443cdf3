package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.channel.Tls;
import io.cairn.api.channel.TransportSecurity;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TransportSecurityTest {
    private static TransportSecurity of(boolean settings, String... endpoints) {
        return new TransportSecurity(
                Stream.of(endpoints).map(Endpoint::parse).toList(), settings ? Tls.DEFAULT.context() : null);
    }

    /** Returns how a client treats three URLs of a member that is not among its configured endpoints. */
    private static List<String> decisions(TransportSecurity security) {
        return Stream.of("http://other:1", "other:1", "https://other:1")
                .map(Endpoint::parse)
                .map(endpoint ->
                        !security.allows(endpoint) ? "refused" : security.usesTls(endpoint) ? "tls" : "plaintext")
                .toList();
    }

    @Test
    void shouldLetNoUrlLowerTheSecurityOfTheListedEndpoints() {
        assertThat(List.of(of(false, "https://a:1"), of(true, "a:1"), of(false, "https://a:1", "http://b:1")))
                .allSatisfy(security -> assertThat(decisions(security)).containsExactly("refused", "tls", "tls"));
        assertThat(decisions(of(false, "a:1"))).containsExactly("plaintext", "plaintext", "tls");
        assertThat(decisions(of(true, "http://a:1"))).containsExactly("plaintext", "tls", "tls");
    }

    @Test
    void shouldUsePlaintextForAnEndpointThatIsListedSo() {
        TransportSecurity mixed = of(false, "https://a:1", "b:1");

        assertThat(mixed.usesTls(Endpoint.parse("b:1"))).isFalse();
        assertThat(mixed.allows(Endpoint.parse("http://b:1"))).isTrue();
        assertThat(mixed.allows(Endpoint.parse("http://a:1"))).isFalse();
    }
}
