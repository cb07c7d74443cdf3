package io.cairn.api.channel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EndpointTest {
    private final Random random = new Random(Long.getLong("cairn.seed", 1));

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void shouldReadAllOfAnEndpointInAnySpellingAndNothingAfterIt() {
        for (int i = 0; i < 5000; i++) {
            String scheme = any("", "http", "https", "HTTP", "Https");
            String host = any("a", "shop_etcd", "n-1.example", "10.0.0." + random.nextInt(256), "[::1]");
            int port = 1 + random.nextInt(65_535);
            String address = host + ":" + port;
            String text = scheme.isEmpty() ? address : scheme + "://" + address + any("", "/");
            assertEquals(
                    new Endpoint(text, scheme.toLowerCase(Locale.ROOT), host, port),
                    Endpoint.parse(any("", " ") + text + any("", " ", "\r")));
            String longer = text + any("/v3", "?a", "#a", " b:1", ",b:1", ";", ":1", "@b:1", "00000");
            assertThrows(IllegalArgumentException.class, () -> Endpoint.parse(longer), longer);
        }
    }
}
