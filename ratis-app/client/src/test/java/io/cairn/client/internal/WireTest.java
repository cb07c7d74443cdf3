package io.cairn.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.api.etcd.KeyValue;
import io.cairn.common.Bytes;
import org.junit.jupiter.api.Test;

class WireTest {
    @Test
    void shouldNotCopyAValueThatIsSent() {
        Bytes value = Bytes.utf8("value");
        assertSame(value.unsafeArray(), Wire.fromWire(Wire.toWire(value)).unsafeArray());
    }

    @Test
    void shouldNotCopyAValueThatWasParsed() throws InvalidProtocolBufferException {
        KeyValue sent =
                KeyValue.newBuilder().setValue(ByteString.copyFromUtf8("value")).build();
        ByteString parsed = KeyValue.parseFrom(sent.toByteArray()).getValue();
        assertSame(Wire.fromWire(parsed).unsafeArray(), Wire.fromWire(parsed).unsafeArray());
    }

    @Test
    void shouldCopyOnlyTheSliceOfALargerArray() {
        assertEquals(
                Bytes.utf8("alu"),
                Wire.fromWire(ByteString.copyFromUtf8("value").substring(1, 4)));
    }
}
