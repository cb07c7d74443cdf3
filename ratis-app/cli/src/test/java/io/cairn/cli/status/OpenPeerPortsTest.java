package io.cairn.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OpenPeerPortsTest {
    @Test
    void shouldWarnOnlyOfPlaintextPortsBeyondLoopback() {
        assertThat(OpenPeerPorts.among(List.of("http://127.0.0.1:1", "http://[::1]:1", "https://10.0.0.1:1"))
                        .warning())
                .isEmpty();
        assertThat(OpenPeerPorts.among(List.of("http://10.0.0.1:1", "http://localhost:1", "http://n_2:1"))
                        .warning())
                .hasValueSatisfying(text -> assertThat(text).contains("reach http://10.0.0.1:1, http://n_2:1 can"));
    }
}
