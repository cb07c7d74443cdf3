package io.cairn.consensus.propose;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.common.Bytes;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.Proposed;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.ProposeRequest;
import io.cairn.protocol.Refusal;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.Put;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProposeServiceTest {
    private final ScriptedRaft raft = new ScriptedRaft();
    private final PeerService service = new PeerService(1, () -> 9);

    @BeforeEach
    void serve() {
        service.serve(CallCase.PROPOSE, new ProposeService(raft, () -> false));
    }

    private PeerResponse propose(byte[] batch) throws Exception {
        PeerRequest request = PeerRequest.newBuilder()
                .setTarget(1)
                .setClusterId(9)
                .setPropose(ProposeRequest.newBuilder().setTerm(5).setBatch(ByteString.copyFrom(batch)))
                .build();
        return PeerResponse.parseFrom(service.handle(request.toByteArray()).join());
    }

    private static byte[] good() {
        return BatchCodec.encode(
                new Batch(2, 1, 1, 1, List.of(Envelope.of(Put.of(Bytes.utf8("key"), Bytes.utf8("value"))))));
    }

    @Test
    void shouldAppendExactlyTheBytesThatCame() throws Exception {
        byte[] bytes = good();
        assertEquals(5, propose(bytes).getPropose().getTerm());
        Proposed appended = raft.appended.remove();
        assertArrayEquals(bytes, appended.bytes());
        assertEquals(5, appended.term());
        assertEquals(BatchCodec.decode(bytes), appended.batch());
    }

    @Test
    void shouldKeepWhatItCannotReadOutOfTheLog() throws Exception {
        byte[] bytes = good();
        for (int length = 0; length < bytes.length; length++) {
            refusedAsInvalid(java.util.Arrays.copyOf(bytes, length));
        }
        refusedAsInvalid(java.util.Arrays.copyOf(bytes, bytes.length + 1));
        Random random = new Random(7);
        byte[] noise = new byte[1000];
        random.nextBytes(noise);
        refusedAsInvalid(noise);
    }

    @Test
    void shouldKeepCommandsOfANewerBuildOutOfTheLog() throws Exception {
        byte[] bytes = BatchCodec.encode(new Batch(2, 1, 1, 1, List.of(Envelope.of(new Compact(3)))));
        assertEquals(5, bytes[bytes.length - 2], "the tag of compact");
        bytes[bytes.length - 2] = 99;
        refusedAsInvalid(bytes);
    }

    private void refusedAsInvalid(byte[] bytes) throws Exception {
        PeerResponse answer = propose(bytes);
        assertTrue(answer.hasRefusal());
        assertEquals(Refusal.Reason.INVALID, answer.getRefusal().getReason());
        assertTrue(raft.appended.isEmpty(), "it got near the log");
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_LEADER, NOT_LEADER",
        "WRONG_TERM, WRONG_TERM",
        "NOT_READY, NOT_READY",
        "TOO_BUSY, TOO_BUSY",
        "TOO_LARGE, INVALID"
    })
    void shouldReportWhyTheLogDidNotTakeIt(RefusedException.Reason why, Refusal.Reason told) throws Exception {
        raft.refusal = why;
        assertEquals(told, propose(good()).getRefusal().getReason());
    }
}
