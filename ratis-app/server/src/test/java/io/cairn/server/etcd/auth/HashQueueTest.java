package io.cairn.server.etcd.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ClientId;
import io.cairn.server.etcd.auth.HashQueue.Kind;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HashQueueTest {
    private static final int GUESSES = 200;
    private static final String GUESS = "guess";

    private final HashQueue<String> queue = new HashQueue<>();

    private void login(String host, int port, String user, String item) {
        queue.add(Kind.LOGIN, new ClientId.Connection(InetSocketAddress.createUnresolved(host, port)), user, item);
    }

    private List<String> poll(int items) {
        return Stream.generate(queue::poll).limit(items).toList();
    }

    @ParameterizedTest(name = "{0} connections guess {1} names; {3} logs in from {2}")
    @CsvSource({
        "1, 1, same, user0",
        "1, 200, same, user0",
        "1, 200, same, alice",
        "200, 1, same, alice",
        "200, 1, other, user0",
        "200, 200, other, user0"
    })
    void shouldNeitherDelayNorRejectALoginDuringABruteForceAttack(
            int connections, int names, String host, String user) {
        for (int i = 0; i < GUESSES; i++) {
            login("same", i % connections, "user" + i % names, GUESS);
        }
        poll(3);
        login(host, 9999, user, "honest");
        assertEquals(GUESS, queue.pollLongest());
        assertTrue(poll(2).contains("honest"));
    }

    @Test
    void shouldGiveNewPasswordsEverySecondTurnHoweverManyAddressesGuess() {
        for (int i = 0; i < GUESSES; i++) {
            login("host" + i, 1, "root", GUESS);
        }
        poll(1);
        queue.add(Kind.NEW_PASSWORD, new ClientId.User("root"), "", "first");
        queue.add(Kind.NEW_PASSWORD, new ClientId.User("root"), "", "second");
        assertEquals(GUESS, queue.pollLongest());
        assertEquals(List.of("first", GUESS, "second"), poll(3));
    }

    @Test
    void shouldServeEqualLoginsInOrderOfArrival() {
        login("host", 1, "app", "a");
        login("host", 2, "app", "b");
        login("host", 3, "app", "c");
        assertEquals("a", queue.poll());
        login("host", 4, "app", "d");
        assertEquals(List.of("c"), queue.removeIf("c"::equals));
        assertEquals(List.of("b", "d"), poll(2));
        assertNull(queue.poll());
    }
}
