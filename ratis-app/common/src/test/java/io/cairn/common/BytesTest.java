package io.cairn.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ReadOnlyBufferException;
import org.junit.jupiter.api.Test;

class BytesTest {
    @Test
    void shouldNotChangeWhenTheArrayItWasCopiedFromChanges() {
        byte[] source = {'a'};
        Bytes bytes = Bytes.copyOf(source);
        source[0] = 'b';
        assertEquals("a", bytes.text());
    }

    @Test
    void shouldNotChangeThroughAnArrayOrABufferThatItReturns() {
        Bytes bytes = Bytes.utf8("a");
        bytes.toByteArray()[0] = 'b';
        assertThrows(
                ReadOnlyBufferException.class, () -> bytes.asReadOnlyBuffer().put((byte) 'b'));
        assertEquals('a', bytes.asReadOnlyBuffer().get());
        assertEquals("a", bytes.text());
    }
}
