package io.cairn.server.port.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTranscoderTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 16_000, 17_000, 100_000})
    void shouldPrintRecordsOfAnySizeAsProtobufDoes(int valueBytes) throws IOException {
        StoredRecord record = StoredRecord.newBuilder()
                .setPosition(1)
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .setSequence(2)
                .putHeaders("a", "1")
                .putHeaders("b", "")
                .addTags("x")
                .addTags("y")
                .build();
        ReadResponse page = ReadResponse.newBuilder()
                .addRecords(record)
                .addRecords(record)
                .setAfter(2)
                .build();
        StringBuilder expected = new StringBuilder();
        ProtoJson.print(page, expected);

        StringBuilder printed = new StringBuilder();
        JsonTranscoder.print(page.toByteString().newInput(), page, printed);

        assertEquals(JsonParser.parseString(expected.toString()), JsonParser.parseString(printed.toString()));
    }
}
