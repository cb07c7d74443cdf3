package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.channel.Endpoint;
import io.cairn.common.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRangeTest {
    private static final Bytes ZERO = Bytes.copyOf((byte) 0);

    @Test
    void shouldEndAPrefixAfterItsLastKey() {
        assertEquals(KeyRange.between("a/", "a0"), KeyRange.prefix("a/"));
    }

    @Test
    void shouldSkipBytesThatCannotGrowWhenEndingAPrefix() {
        Bytes prefix = Bytes.copyOf((byte) 'a', (byte) 0xff);
        assertEquals(Bytes.utf8("b"), KeyRange.prefix(prefix).end());
        assertEquals(ZERO, KeyRange.prefix(Bytes.copyOf((byte) 0xff)).end());
    }

    @Test
    void shouldMeanEveryKeyByAnEmptyPrefix() {
        assertEquals(KeyRange.all(), KeyRange.prefix(""));
        assertEquals(KeyRange.all(), KeyRange.from(Bytes.EMPTY));
    }

    @Test
    void shouldOrderKeysByUnsignedByte() {
        assertTrue(Bytes.copyOf((byte) 0x80).compareTo(Bytes.copyOf((byte) 0x7f)) > 0);
        assertTrue(Bytes.utf8("ab").startsWith(Bytes.utf8("a")));
        assertFalse(Bytes.utf8("a").startsWith(Bytes.utf8("ab")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "host", "host:", "host:0", "host:70000", "ftp://host:1", "http://host:1/x", "a b:1"})
    void shouldRejectAnEndpointThatIsNotHostAndPort(String text) {
        assertThrows(IllegalArgumentException.class, () -> Endpoint.parse(text));
    }

    @Test
    void shouldTakeEndpointsWithAndWithoutScheme() {
        assertEquals(2379, Endpoint.parse("http://n1:2379").port());
        assertEquals("n1", Endpoint.parse(" n1:2379").host());
        assertEquals("[::1]", Endpoint.parse("[::1]:2379").host());
    }
}
