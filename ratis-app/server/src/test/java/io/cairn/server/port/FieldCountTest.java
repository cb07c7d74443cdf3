package io.cairn.server.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.cairn.api.log.AppendRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FieldCountTest {
    private static byte[] append(int records, int recordBytes) {
        return AppendRequest.newBuilder()
                .setLog("log")
                .addAllRecords(Collections.nCopies(records, ByteString.copyFrom(new byte[recordBytes])))
                .build()
                .toByteArray();
    }

    private static int count(byte[] message) throws IOException {
        ByteArrayInputStream in = new ByteArrayInputStream(message);
        int fields = FieldCount.of(in, message.length, AppendRequest.getDescriptor());
        assertEquals(message.length, in.available(), "the message is still unread");
        return fields;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 256, 16_384})
    void shouldCountFieldsOfAnySize(int recordBytes) throws IOException {
        assertEquals(101, count(append(100, recordBytes)));
    }

    @Test
    void shouldCountUpToWhereAMessageIsTruncated() throws IOException {
        assertEquals(52, count(Arrays.copyOf(append(100, 256), append(50, 256).length + 10)));
    }
}
